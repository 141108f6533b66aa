//! Refuses to write through a symbolic link that a repository uses to redirect the write.
//!
//! The user chooses the name of a file to write, but the author of a repository chooses where that name leads. So a
//! link inside a source tree may only lead to a file of the same tree, and not into its `.git` directory. Links outside
//! every source tree belong to the user or to the system, and are followed.

use std::path::{Component, Path, PathBuf};
use std::{env, fs, io};

use crate::paths;

/// The maximum number of links in one path. Operating systems allow fewer.
const MAX_LINKS: usize = 256;

/// Checks that writing to `path`, which need not exist, follows no link out of its source tree.
///
/// # Errors
///
/// [`io::ErrorKind::PermissionDenied`] with a message that names the link, or the error of the system.
pub fn refuse_escaping_links(path: &Path) -> io::Result<()> {
    let (destination, links) = follow(path)?;
    for link in links {
        let Some(tree) = link.parent().and_then(source_tree) else { continue };
        let fault = match destination.strip_prefix(&tree) {
            Err(_) => format!("out of '{}'", tree.display()),
            Ok(below) if below.iter().any(|name| name.eq_ignore_ascii_case(".git")) => "into '.git'".to_owned(),
            Ok(_) => continue,
        };
        let (link, destination) = (link.display(), destination.display());
        let message =
            format!("the symbolic link '{link}' leads {fault}; to write there, pass '{destination}' directly");
        return Err(io::Error::new(io::ErrorKind::PermissionDenied, message));
    }
    Ok(())
}

/// Resolves a path as the system does. Returns the destination and every link on the way to it.
fn follow(path: &Path) -> io::Result<(PathBuf, Vec<PathBuf>)> {
    let (mut resolved, mut rest, mut links) = (PathBuf::new(), std::path::absolute(path)?, Vec::new());
    loop {
        let mut components = rest.components();
        let Some(first) = components.next() else { return Ok((resolved, links)) };
        let mut after = components.as_path().to_path_buf();
        match first {
            Component::CurDir => {}
            Component::ParentDir => drop(resolved.pop()),
            Component::Prefix(_) | Component::RootDir | Component::Normal(_) => resolved.push(first),
        }
        if resolved.is_symlink() {
            if links.len() == MAX_LINKS {
                return Err(io::Error::other("too many levels of symbolic links"));
            }
            after = fs::read_link(&resolved)?.join(after);
            links.push(resolved.clone());
            resolved.pop();
        }
        rest = after;
    }
}

/// Returns the root of the source tree that contains a directory: its git work tree, else its project, else the
/// working directory. The home directory is not a source tree, because its links are the user's own.
fn source_tree(directory: &Path) -> Option<PathBuf> {
    let home = env::home_dir().map(|home| paths::real(&home));
    let working = env::current_dir().ok().filter(|working| directory.starts_with(working));
    let candidates = [paths::work_tree(directory), paths::project(directory), working.as_deref()];
    candidates.into_iter().flatten().find(|tree| Some(*tree) != home.as_deref()).map(Path::to_path_buf)
}
