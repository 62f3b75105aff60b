"""Finds in a built site the links that lead nowhere, and what it would load from elsewhere."""
from __future__ import annotations

import re
from collections.abc import Iterator
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

STYLE_LOADS = re.compile(r"""(?:url\(|@import\s+(?=["']))\s*["']?((?:https?:)?//[^"')\s]+)""")


class Page(HTMLParser):
    def __init__(self, text: str) -> None:
        super().__init__()
        self.anchors: set[str] = set()
        self.links: list[str] = []  # what a reader may follow
        self.assets: list[str] = []  # what the browser loads
        self.feed(text)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        for name, value in attrs:
            if not value:
                continue
            if name == "id" or (tag, name) == ("a", "name"):
                self.anchors.add(value)
            elif (tag, name) == ("a", "href"):
                self.links.append(value)
            elif name in ("href", "xlink:href", "src", "poster", "data"):
                self.assets.append(value)
            elif name == "srcset":
                self.assets += [choice.split()[0] for choice in value.split(",") if choice.strip()]


def wrong_target(site: Path, pages: dict[Path, Page], file: Path, target: str) -> str | None:
    url = urlsplit(target)
    if url.scheme or url.netloc:
        return None
    there = (file.parent / unquote(url.path)).resolve() if url.path else file
    if there.is_dir():
        there /= "index.html"
    if not there.is_relative_to(site) or not there.is_file():
        return f"the link leads nowhere: {target}"
    if url.fragment and there in pages and unquote(url.fragment) not in pages[there].anchors:
        return f"no such anchor: {target}"
    return None


def faults(site: Path) -> Iterator[str]:
    site = site.resolve()
    pages = {file: Page(file.read_text()) for file in sorted(site.rglob("*.html"))}
    for file, page in pages.items():
        for target in dict.fromkeys([*page.links, *page.assets]):
            if why := wrong_target(site, pages, file, target):
                yield f"{file.relative_to(site)}: {why}"
    for file in sorted(file for suffix in ("html", "css", "svg") for file in site.rglob(f"*.{suffix}")):
        text = file.read_text()
        assets = (pages.get(file) or Page(text)).assets if file.suffix != ".css" else []
        for target in [*(asset for asset in assets if urlsplit(asset).netloc), *STYLE_LOADS.findall(text)]:
            yield f"{file.relative_to(site)}: loaded from elsewhere: {target}"
