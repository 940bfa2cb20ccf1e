"""The data frames of tables. Importing this module imports pandas."""

from __future__ import annotations

import pandas


class DataFrame(pandas.DataFrame):  # type: ignore[misc]
    """Displays only the columns that have a value. The others remain, so that a program's columns never depend on
    its data.
    """

    @property
    def _constructor(self) -> type[DataFrame]:
        return DataFrame

    def _shown(self) -> tuple[pandas.DataFrame, str]:
        """The columns with a value, and a note on the others."""
        plain = pandas.DataFrame(self)
        filled = (plain.notna() & ~plain.isin([""])).any().to_numpy()
        if filled.all() or not filled.any():
            return plain, ""
        return plain.loc[:, filled], f"[empty columns not shown: {(~filled).sum()}]"

    def __repr__(self) -> str:
        frame, note = self._shown()
        return f"{frame!r}\n{note}".rstrip("\n")

    def _repr_html_(self) -> str | None:
        frame, note = self._shown()
        table: str | None = frame._repr_html_()
        return f"{table}<p>{note}</p>" if table and note else table
