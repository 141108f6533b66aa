#!/usr/bin/env python3
"""Fetch the public Fortran code that camfort-rs is tested on.

public.toml lists each package with its exact version and the SHA-256 of every archive. The archives are downloaded with
the registry's own client (cargo, apt-get or pip), verified, and unpacked into target/corpus/NAME. Only files with a
Fortran extension are kept.

A package is skipped if NAME/.complete records the version and checksums from public.toml. Each package is unpacked into
a temporary folder and then renamed, so an interrupted run leaves no partial package. Nothing outside the target folder
changes, except the download caches of cargo and pip.
"""

import argparse
import fcntl
import functools
import hashlib
import json
import os
import platform
import re
import shutil
import subprocess
import sys
import tarfile
import tomllib
from pathlib import Path, PurePosixPath

CORPUS = Path(__file__).resolve().parents[1]

# The extensions of Fortran files and of the files that they include.
EXTENSIONS = frozenset(".f .for .ftn .f77 .fpp .f90 .f95 .f03 .f08 .f18 .inc .h .fh .fypp".split())

ARCHIVE = re.compile(r"\.(tar(\.(gz|xz|bz2))?|tgz|crate)$")

MARKER = ".complete"


class Unavailable(Exception):
    """An entry of public.toml cannot be fetched. The message gives the reason."""


# ---- public.toml ----------------------------------------------------------------------------------------------------


def load_entries(path):
    """Read and validate public.toml, and return its entries by name."""
    with open(path, "rb") as file:
        entries = tomllib.load(file)
    for name, entry in entries.items():
        if not re.fullmatch(r"[a-z0-9][a-z0-9-]*", name):
            sys.exit(f"{path}: '{name}' cannot be a folder's name")
        if entry.get("kind") not in DOWNLOADERS:
            sys.exit(f"{path}: [{name}] needs a kind: {', '.join(DOWNLOADERS)}")
        if not isinstance(entry.get("version"), str):
            sys.exit(f"{path}: [{name}] needs a version")
        entry.setdefault("package", name)
        entry.setdefault("everyday", False)
        entry.setdefault("sha256", {})
        entry.setdefault("under", [""])
    return entries


def choose(entries, names, everything):
    """Return the packages to fetch: the named ones, the everyday set, or all."""
    if names:
        return list(dict.fromkeys(names))
    return [name for name, entry in entries.items() if everything or entry["everyday"]]


# ---- downloading: one function per kind of registry ------------------------------------------------------------------
# Each puts the archives of one entry into `folder`, or raises Unavailable. Existing archives may be reused.


def download_crate(entry, folder):
    """Let cargo fetch a throw-away project's only dependency, and take the archive from cargo's cache."""
    package, version = entry["package"], entry["version"]
    project = folder / "project"
    (project / "src").mkdir(parents=True, exist_ok=True)
    (project / "src" / "lib.rs").write_text("")
    (project / "Cargo.toml").write_text(
        '[package]\nname = "throw-away"\nversion = "0.0.0"\nedition = "2021"\n\n[workspace]\n\n'
        f'[dependencies]\n{package} = "={version}"\n'
    )
    run(["cargo", "fetch", "--quiet", "--manifest-path", str(project / "Cargo.toml")])
    cargo_home = Path(os.environ.get("CARGO_HOME") or Path.home() / ".cargo")
    cached = sorted(cargo_home.glob(f"registry/cache/*/{package}-{version}.crate"))
    if not cached:
        raise Unavailable(f"cargo left no {package}-{version}.crate in its cache")
    shutil.copy2(cached[-1], folder)


def download_debian(entry, folder):
    """Let apt-get download a source package, using a private copy of the machine's sources list.

    apt-get fails if a mirror has the upstream archive but lacks Debian's packaging files. That error is ignored,
    because only the archive is needed.
    """
    options = private_apt(folder.parent / "apt", entry.get("release"))
    command = ["apt-get", *options, "source", "--download-only", "--only-source"]
    status, output = attempt([*command, f"{entry['package']}={entry['version']}"], cwd=folder)
    if status and not list(upstream_archives(folder)):
        raise Unavailable(output)


def download_pypi(entry, folder):
    """Let pip download a source distribution.

    pip asks the package's build system for metadata before it keeps the archive. To avoid running the package's code,
    the build system is replaced by a stub that only copies the metadata from the archive.
    """
    stand_in = folder / "stand-in"
    for module in ("setuptools/build_meta", "mesonpy", "skbuild/build_meta", "scikit_build_core/build"):
        path = stand_in / f"{module}.py"
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(METADATA_COPIER)
        if path.parent != stand_in:
            (path.parent / "__init__.py").write_text("")
    command = [sys.executable, "-m", "pip", "download", "--quiet", "--no-deps", "--no-binary", ":all:"]
    command += ["--no-build-isolation", "--use-pep517", "--disable-pip-version-check", "--dest", str(folder)]
    environment = {**os.environ, "PYTHONPATH": str(stand_in)}
    status, output = attempt([*command, f"{entry['package']}=={entry['version']}"], env=environment)
    if status and not list(upstream_archives(folder)):
        raise Unavailable(output)


METADATA_COPIER = '''\
"""A stub build system. It gives pip the metadata from the source distribution, and runs none of its code."""
import email
import pathlib

class _Legacy:
    pass

def prepare_metadata_for_build_wheel(metadata_directory, config_settings=None):
    text = pathlib.Path("PKG-INFO").read_text(encoding="utf-8", errors="replace")
    fields = email.message_from_string(text)
    folder = pathlib.Path(metadata_directory, f"{fields['Name'].replace('-', '_')}-{fields['Version']}.dist-info")
    folder.mkdir()
    folder.joinpath("METADATA").write_text(text, encoding="utf-8")
    return folder.name

__legacy__ = _Legacy()
__legacy__.prepare_metadata_for_build_wheel = prepare_metadata_for_build_wheel
'''

DOWNLOADERS = {"crate": download_crate, "debian": download_debian, "pypi": download_pypi}


# ---- apt, without touching the machine's own configuration -----------------------------------------------------------

@functools.cache
def private_apt(folder, release):
    """Return the options that point apt-get to private lists and caches. The lists are updated once in a run."""
    lines = source_lines(Path("/etc/apt"))
    if release:
        # The mirror of the machine's own release also has the other releases.
        own = f" {platform.freedesktop_os_release().get('VERSION_CODENAME')} "
        lines = [line.replace(own, f" {release} ") for line in lines if own in line]
        folder /= release
    if not lines:
        raise Unavailable("no usable entry in the machine's apt sources")
    for part in ("state/lists/partial", "cache/archives/partial"):
        (folder / part).mkdir(parents=True, exist_ok=True)
    (folder / "sources.list").write_text("".join(f"{line}\n" for line in lines))
    settings = {
        "Dir::Etc::sourcelist": folder / "sources.list",
        "Dir::Etc::sourceparts": "-",
        "Dir::State": folder / "state",
        "Dir::Cache": folder / "cache",
        # The download must belong to the user who runs this script, not to apt's own user.
        "APT::Sandbox::User": "root",
    }
    options = [part for key, value in settings.items() for part in ("-o", f"{key}={value}")]
    with locked(folder / "lock"):
        run(["apt-get", *options, "--quiet", "update"])
    return options


def source_lines(etc):
    """A deb-src line for every enabled entry of the machine's apt sources, in either of apt's two formats."""
    lines = []
    for path in [etc / "sources.list", *sorted((etc / "sources.list.d").glob("*.list"))]:
        for line in path.read_text().splitlines() if path.is_file() else []:
            match = re.match(r"\s*deb(?:-src)?\s+(.*?)\s*(?:#.*)?$", line)
            if match:
                lines.append(f"deb-src {match[1]}")
    for path in sorted((etc / "sources.list.d").glob("*.sources")):
        for paragraph in re.split(r"\n\s*\n", path.read_text()):
            lines += paragraph_lines(paragraph)
    return list(dict.fromkeys(lines))


def paragraph_lines(paragraph):
    """The deb-src lines that one paragraph of a .sources file stands for."""
    unfolded = re.sub(r"\n[ \t]+", " ", re.sub(r"(?m)^#.*\n?", "", paragraph + "\n"))
    fields = {key.lower(): value.strip() for key, value in re.findall(r"(?m)^([\w-]+):(.*)$", unfolded)}
    if fields.get("enabled", "yes").lower() in ("no", "false", "0"):
        return []
    key_file = fields.get("signed-by", "")
    option = f"[signed-by={key_file}] " if key_file.startswith("/") else ""
    return [
        f"deb-src {option}{uri} {suite} {fields.get('components', '')}".rstrip()
        for uri in fields.get("uris", "").split()
        for suite in fields.get("suites", "").split()
    ]


# ---- one entry, from the registry to its folder ----------------------------------------------------------------------


def fetch(name, entry, target):
    """Make target/NAME match `entry`, and return a line that describes the work done."""
    work = target / ".work"
    work.mkdir(parents=True, exist_ok=True)
    with locked(work / f"{name}.lock"):
        if is_complete(name, entry, target):
            return "complete"
        folder = work / name
        folder.mkdir(exist_ok=True)
        checksums = known_archives(entry, folder)
        if checksums is None:
            discard_others(entry, folder)
            DOWNLOADERS[entry["kind"]](entry, folder)
            checksums = {path.name: sha256_of(path) for path in upstream_archives(folder)}
            compare(entry, checksums, folder)
        count = unpack(name, entry, [folder / archive for archive in sorted(checksums)], target, checksums)
        shutil.rmtree(folder)
    if entry["sha256"]:
        return f"fetched, {count} files"
    return "\n".join([f"fetched, {count} files, unpinned; seen:", *toml_lines(name, checksums)])


def is_complete(name, entry, target):
    """Return whether the marker in target/NAME matches `entry`. An unpinned entry matches any checksum."""
    try:
        marker = json.loads((target / name / MARKER).read_text())
    except (OSError, ValueError):
        return False
    expected = identity(entry, entry["sha256"] or marker.get("sha256"))
    return marker == expected


def identity(entry, checksums):
    """Return the content of a marker: every field of an entry that affects the unpacked files."""
    return {**{key: entry[key] for key in ("kind", "package", "version", "under")}, "sha256": checksums}


def known_archives(entry, folder):
    """The checksums of archives left by an interrupted run, if they are all there and right; else None."""
    if not entry["sha256"]:
        return None
    found = {path.name: sha256_of(path) for path in upstream_archives(folder)}
    return found if found == entry["sha256"] else None


def discard_others(entry, folder):
    """Delete unwanted archives of an earlier attempt, but keep downloads that can be resumed."""
    for path in upstream_archives(folder):
        if path.name not in entry["sha256"]:
            path.unlink()


def upstream_archives(folder):
    """The archives in `folder` that hold a package's own source, not the packaging added to it."""
    return sorted(
        path for path in folder.iterdir() if ARCHIVE.search(path.name) and ".debian.tar" not in path.name
    )


def compare(entry, checksums, folder):
    """Reject and delete archives with a wrong checksum, so that the next run downloads them again."""
    if not checksums:
        raise Unavailable("the registry gave no archive")
    if not entry["sha256"]:
        return
    for archive in sorted({*checksums, *entry["sha256"]}):
        expected, seen = entry["sha256"].get(archive), checksums.get(archive)
        if expected != seen:
            (folder / archive).unlink(missing_ok=True)
            raise Unavailable(f"{archive}: SHA-256 is {seen or 'missing'}, public.toml says {expected or 'nothing'}")


def unpack(name, entry, archives, target, checksums):
    """Unpack all archives into a temporary folder and rename it to target/NAME. Return the number of files."""
    fresh, old = target / ".work" / f"{name}.fresh", target / ".work" / f"{name}.old"
    for leftover in (fresh, old):
        shutil.rmtree(leftover, ignore_errors=True)
    fresh.mkdir()
    count = 0
    for archive in archives:
        with tarfile.open(archive, "r|*") as tar:
            count += extract(tar, fresh, entry)
    (fresh / MARKER).write_text(json.dumps(identity(entry, checksums), indent=1) + "\n")
    if (target / name).exists():
        os.rename(target / name, old)
    os.rename(fresh, target / name)
    shutil.rmtree(old, ignore_errors=True)
    return count


def extract(tar, folder, entry):
    """Write the wanted files of an open archive and of archives directly in it. Return their number."""
    count = 0
    for member in tar:
        path = PurePosixPath(member.name)
        if not member.isfile() or path.is_absolute() or ".." in path.parts:
            continue
        if ARCHIVE.search(path.name) and entry.get("nested"):
            with tarfile.open(fileobj=tar.extractfile(member), mode="r|*") as inner:
                # Unpack only one nested level. Deeper archives are test data, which may be broken on purpose.
                count += extract(inner, folder, {**entry, "nested": False})
        elif path.suffix.lower() in EXTENSIONS and any(part in member.name for part in entry["under"]):
            place = folder / path
            place.parent.mkdir(parents=True, exist_ok=True)
            with open(place, "wb") as file:
                shutil.copyfileobj(tar.extractfile(member), file)
            count += 1
    return count


# ---- small things ----------------------------------------------------------------------------------------------------


class locked:
    """Holds a lock file, so that two runs do not work on the same entry at once."""

    def __init__(self, path):
        self.path = path

    def __enter__(self):
        self.file = open(self.path, "w")
        fcntl.flock(self.file, fcntl.LOCK_EX)

    def __exit__(self, *_):
        self.file.close()


def sha256_of(path):
    with open(path, "rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def attempt(command, **options):
    """Run a command. Return its exit status and its error messages, or else the last lines that it printed."""
    try:
        done = subprocess.run(
            command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            errors="replace", **options,
        )
    except OSError as problem:
        raise Unavailable(f"{command[0]}: {problem.strerror}") from problem
    lines = [line.strip()[:160] for line in done.stdout.splitlines() if line.strip()]
    errors = [line for line in lines if re.match(r"E:|(?i:error)", line) and "Ignored the following" not in line]
    return done.returncode, "; ".join(errors or lines[-3:])


def run(command):
    status, output = attempt(command)
    if status:
        raise Unavailable(output or f"{command[0]} ended with status {status}")


def toml_lines(name, checksums):
    """The lines that pin an entry in public.toml."""
    return [f"[{name}.sha256]", *(f'"{archive}" = "{digest}"' for archive, digest in sorted(checksums.items()))]


def show(entries, target):
    """Print one line per entry: its package, and whether it has been fetched."""
    width = max(map(len, entries), default=0)
    for name, entry in entries.items():
        state = "complete" if is_complete(name, entry, target) else "-"
        which = "everyday" if entry["everyday"] else "all"
        pin = "pinned" if entry["sha256"] else "unpinned"
        print(f"{name:{width}}  {entry['kind']:6}  {which:8}  {pin:8}  {state:8}  {entry['version']}")


def arguments(entries):
    parser = argparse.ArgumentParser(
        prog="corpus/scripts/fetch.py",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
        epilog="Exit status: 0 when all that was asked for is here, 1 when something is not, 2 for a wrong command.",
    )
    parser.add_argument("names", nargs="*", metavar="NAME", help="fetch only these; without one, the everyday set")
    parser.add_argument("--all", action="store_true", help="fetch everything in public.toml, about 800 MB to download")
    parser.add_argument("--list", action="store_true", help="show what public.toml names and what is here")
    parser.add_argument(
        "--target", type=Path, metavar="DIR", default=CORPUS.parent / "target" / "corpus",
        help="where to unpack (default: target/corpus of this project)",
    )
    options = parser.parse_args()
    unknown = [name for name in options.names if name not in entries]
    if unknown:
        parser.error(f"not in public.toml: {', '.join(unknown)} (--list shows what is)")
    return options


def main():
    entries = load_entries(CORPUS / "public.toml")
    options = arguments(entries)
    target = options.target.resolve()
    if options.list:
        show(entries, target)
        return 0
    missing = []
    for name in choose(entries, options.names, options.all):
        try:
            print(f"{name} {entries[name]['version']}: {fetch(name, entries[name], target)}", flush=True)
        except (Unavailable, OSError, tarfile.TarError, EOFError) as problem:
            missing.append(name)
            print(f"{name} {entries[name]['version']}: not available: {problem}", file=sys.stderr, flush=True)
    if missing:
        print(f"missing: {', '.join(missing)}", file=sys.stderr)
    return 1 if missing else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
