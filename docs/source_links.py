"""A MkDocs hook for links to files outside docs/, which the site does not contain.

If the Javadoc of the supported API was built, the site gets a copy of it. A link to the source of a supported type then leads to its
Javadoc, and a link to the list of those types leads to the index. Other links lead to extra.source_url or, without that setting, become
plain text.
"""

import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File

LINK = re.compile(r"\[([^]]+)]\((\.\./[^)\s]+)\)")
JAVA_SOURCE = re.compile(r".*/src/main/java/(.+)\.java")
SUPPORTED_TYPES = "tests/raftify-compatibility/supported-types.txt"
TARGET = Path(__file__).resolve().parent.parent / "target"


def on_files(files, config, **_):
    for file in sorted((TARGET / "api").rglob("*")):
        # MkDocs would take the licenses of Javadoc's scripts for pages of the manual.
        if file.is_file() and file.suffix != ".md":
            files.append(File(file.relative_to(TARGET).as_posix(), str(TARGET), config.site_dir, use_directory_urls=False))
    return files


def javadoc_of(path):
    """Returns the page of the site that stands for that file of the repository, or None."""
    source = JAVA_SOURCE.fullmatch(path)
    page = "api/index.html" if path == SUPPORTED_TYPES else source and f"api/{source.group(1)}.html"
    return page if page and (TARGET / page).is_file() else None


def on_page_markdown(markdown, page, config, **_):
    source_url = config.extra["source_url"].rstrip("/")
    directory = posixpath.dirname(page.file.src_uri)

    def replace(link):
        text, target = link.groups()
        path = posixpath.normpath(posixpath.join("docs", directory, target))
        if path.startswith("docs/"):
            return link.group()
        javadoc = javadoc_of(path)
        if javadoc:
            return f"[{text}]({posixpath.relpath(javadoc, directory or '.')})"
        return f"[{text}]({source_url}/{path})" if source_url else text

    return LINK.sub(replace, markdown)
