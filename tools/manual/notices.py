"""Writes the licences of the theme, and of the libraries in its scripts, which Debian's copyright file does not list."""

import json
import re
import sys
from pathlib import Path

TEXTS = Path(__file__).resolve().parent / "licences"
# The theme's notice, and the text of the Apache License, to which it refers.
THEME = [Path("/usr/share/doc/mkdocs-material/copyright"), TEXTS.parents[2] / "LICENSE"]


def bundled(site):
    """The npm packages that the scripts' source maps name."""
    sources = (source for file in site.rglob("*.js.map") for source in json.loads(file.read_text())["sources"])
    return sorted({found[1] for source in sources if (found := re.match(r".*node_modules/((?:@[^/]+/)?[^/]+)", source))})


def write(site):
    """dist/src/main/list-components reads the lines that begin with "Bundled library"."""
    identifiers = json.loads((TEXTS / "identifiers.json").read_text())
    libraries = bundled(site)
    if not libraries:
        sys.exit("build-manual: the theme has no source maps, so the libraries in its scripts are unknown")
    if unknown := [name for name in libraries if name not in identifiers]:
        sys.exit(f"build-manual: the theme contains {', '.join(unknown)}: add the licence to tools/manual/licences")
    texts = [file.read_text() for file in THEME]
    for name in libraries:
        texts.append(f"Bundled library: {name} ({identifiers[name]})\n\n" + (TEXTS / f"{name}.LICENSE").read_text())
    (site / "licences.txt").write_text("\n\n".join(texts))
