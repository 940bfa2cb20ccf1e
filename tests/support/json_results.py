"""Compares the JSON of two results, which the command or Python has made."""

import json


def without(result, *keys):
    """The JSON of a result, or its text, without `wall_ns` and these keys at any depth."""
    text = result if isinstance(result, str) else json.dumps(result) if isinstance(result, dict) else result.to_json()
    return json.loads(text, object_hook=lambda row: {key: row[key] for key in row if key not in ("wall_ns", *keys)})
