//! Preserves the metadata of a file: owner, permissions and extended attributes, including access control lists.

use std::ffi::OsString;
use std::fs::{File, Metadata};
use std::io;
use std::path::Path;

/// The attribute in which Linux stores the access control list. A new file may inherit one from its directory.
#[cfg(unix)]
const ACCESS_LIST: &str = "system.posix_acl_access";

/// Metadata that could not be copied to the replacement of a file.
#[derive(Debug)]
pub(super) enum LostMetadata {
    /// The owner or group, which only the superuser can change.
    Owner,
    /// An extended attribute.
    Attribute(OsString),
}

/// Copies the metadata of `old` to `new`. Returns the first item that the system refuses to copy.
///
/// # Errors
///
/// If a system call fails for another reason.
pub(super) fn copy_metadata(old: &Path, metadata: &Metadata, new: &File) -> io::Result<Option<LostMetadata>> {
    if !copy_owner(new, metadata)? {
        return Ok(Some(LostMetadata::Owner));
    }
    let lost_attribute = copy_attributes(old, new)?;
    // Set the mode last: changing the owner or the access control list alters it.
    new.set_permissions(metadata.permissions())?;
    Ok(lost_attribute.map(LostMetadata::Attribute))
}

/// Copies the owner and group, and returns whether that was permitted.
#[cfg(unix)]
fn copy_owner(new: &File, old: &Metadata) -> io::Result<bool> {
    use std::os::unix::fs::{MetadataExt, fchown};
    let owner_of = |metadata: &Metadata| (metadata.uid(), metadata.gid());
    if owner_of(&new.metadata()?) == owner_of(old) {
        return Ok(true);
    }
    match fchown(new, Some(old.uid()), Some(old.gid())) {
        Ok(()) => Ok(true),
        // `InvalidInput` means that the user is unknown inside this container.
        Err(error) if matches!(error.kind(), io::ErrorKind::PermissionDenied | io::ErrorKind::InvalidInput) => {
            Ok(false)
        }
        Err(error) => Err(error),
    }
}

#[cfg(not(unix))]
fn copy_owner(_: &File, _: &Metadata) -> io::Result<bool> {
    Ok(true)
}

/// Copies the extended attributes, and returns the first one that could not be set.
#[cfg(unix)]
fn copy_attributes(old: &Path, new: &File) -> io::Result<Option<OsString>> {
    use xattr::FileExt;
    let names = match xattr::list(old) {
        Ok(names) => names.collect::<Vec<OsString>>(),
        // The file system has no extended attributes.
        Err(error) if error.kind() == io::ErrorKind::Unsupported => return Ok(None),
        Err(error) => return Err(error),
    };
    if !names.iter().any(|name| name == ACCESS_LIST) && new.get_xattr(ACCESS_LIST).is_ok_and(|list| list.is_some()) {
        new.remove_xattr(ACCESS_LIST)?;
    }
    for name in names {
        // Skip an attribute that has disappeared or is not readable.
        let Some(value) = xattr::get(old, &name)? else { continue };
        let is_already_set = new.get_xattr(&name).is_ok_and(|current_value| current_value.as_ref() == Some(&value));
        if !is_already_set && new.set_xattr(&name, &value).is_err() {
            return Ok(Some(name));
        }
    }
    Ok(None)
}

#[cfg(not(unix))]
fn copy_attributes(_: &Path, _: &File) -> io::Result<Option<OsString>> {
    Ok(None)
}
