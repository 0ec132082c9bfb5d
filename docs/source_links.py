"""A MkDocs hook for links to files outside docs/, which the site does not contain.

They lead to extra.source_url or, without that setting, become plain text.
"""

import posixpath
import re

LINK = re.compile(r"\[([^]]+)]\((\.\./[^)\s]+)\)")


def on_page_markdown(markdown, page, config, **_):
    source_url = config.extra["source_url"].rstrip("/")

    def replace(link):
        text, target = link.groups()
        path = posixpath.normpath(posixpath.join("docs", posixpath.dirname(page.file.src_uri), target))
        if path.startswith("docs/"):
            return link.group()
        return f"[{text}]({source_url}/{path})" if source_url else text

    return LINK.sub(replace, markdown)
