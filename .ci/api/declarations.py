"""Prints those files from standard input whose change since a commit can affect the API: declarations.py COMMIT

This compiles nothing. It removes what cannot be part of an API, such as comments and the bodies of functions, and compares
the rest. Private types remain, because they decide whether a public type that contains them is `Send`.
"""

from __future__ import annotations

import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

TOKEN = re.compile(
    r"""//[^\n]* | /\*.*?\*/ | [bc]?r(\#*)".*?"\1 | "(?:\\.|[^"\\])*" | '(?:\\.[^']*|[^'\\])' | \w+ | \S""",
    re.VERBOSE | re.DOTALL,
)
KEYWORDS = ("fn", "use", "mod", "impl", "trait", "struct", "enum", "union", "type", "static", "!", ":")


def token_trees(tokens: Iterator[str]) -> list[Any]:
    """Turns each pair of brackets into a list that starts with the opening one."""
    trees: list[Any] = []
    for token in tokens:
        if token in (")", "]", "}"):
            break
        trees.append([token, *token_trees(tokens)] if token in ("(", "[", "{") else token)
    return trees


def keyword(item: list[Any]) -> str:
    """The kind of an item. It is ":" for a constant, since `const` can also begin a function, and "!" for a macro."""
    return next((token for token in item if token in KEYWORDS), "")


def items(trees: list[Any]) -> Iterator[list[Any]]:
    item: list[Any] = []
    for tree in trees:
        item.append(tree)
        is_inner_attribute = item[:-1] == ["#", "!"]
        if tree == ";" or is_inner_attribute or (tree[0] == "{" and keyword(item) not in ("use", "static", ":")):
            yield item
            item = []
    if item:
        yield item


def declarations(trees: list[Any], in_trait: bool = False) -> Iterator[list[Any]]:
    for item in items(trees):
        kind = keyword(item)
        is_public = in_trait or ("pub" in item[:-1] and item[item.index("pub") + 1][0] != "(")
        is_value = kind in ("fn", "use", "static") or (kind == ":" and "const" in item)
        if ["[", "cfg", ["(", "test"]] in item or (is_value and not is_public):
            continue
        if kind == "fn":
            yield [*item[:-1], item[-1][0]]
        elif kind in ("mod", "impl", "trait"):
            yield [*item[:-1], *declarations(list(item[-1][1:]), kind == "trait")]
        else:
            yield item


def outline(source: str) -> list[Any]:
    tokens = (it[0] for it in TOKEN.finditer(source) if not it[0].startswith(("//", "/*")))
    # Whatever follows an unmatched bracket is compared in full.
    return [*declarations(token_trees(tokens)), *tokens]


def can_affect_api(path: str, commit: str) -> bool:
    if re.search(r"(^|/)(tests|benches|examples|fuzz)/|/tests\.rs$|^\.ci/mutants/", path):
        return False
    if re.search(r"(^|/)(Cargo\.(toml|lock)|build\.rs)$|^sim-core/derive/|^\.ci/(api/|releases\.txt)", path):
        return True
    if not path.endswith(".rs"):
        return False
    before = subprocess.run(["git", "show", f"{commit}:{path}"], capture_output=True, check=False).stdout
    after = Path(path).read_bytes() if Path(path).exists() else b""
    return outline(before.decode()) != outline(after.decode())


if __name__ == "__main__":
    for changed in sys.stdin.read().splitlines():
        if can_affect_api(changed, sys.argv[1]):
            print(changed)
