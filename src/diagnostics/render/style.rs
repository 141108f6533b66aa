//! The colours of human-readable output.

use annotate_snippets::Renderer;
use anstyle::{AnsiColor, Style};

/// The styles of human-readable text. Use them as `{strong}…{strong:#}`.
#[derive(Clone, Copy, Debug, Default)]
pub struct Palette {
    /// Emphasised text.
    pub strong: Style,
    /// Secondary details.
    pub faint: Style,
    /// Correct or inferred results.
    pub good: Style,
    has_colours: bool,
}

impl Palette {
    /// Creates a palette of ANSI colours, or one for plain text.
    pub fn new(has_colours: bool) -> Self {
        if has_colours {
            let success_style = AnsiColor::Green.on_default();
            Palette { strong: Style::new().bold(), faint: Style::new().dimmed(), good: success_style, has_colours }
        } else {
            Palette::default()
        }
    }

    /// Returns the renderer of source excerpts with these colours.
    pub(super) fn renderer(&self) -> Renderer {
        if self.has_colours { Renderer::styled() } else { Renderer::plain() }
    }
}
