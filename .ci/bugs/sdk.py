"""Makes assertions with Antithesis's SDK. The argument names the one that fails, if any."""

import sys

from antithesis.assertions import always, sometimes, unreachable

sometimes(True, "started", {})
sometimes(False, "rare", {})
always(sys.argv[1] != "always", "always", {"detail": 7})
if sys.argv[1] == "unreachable":
    unreachable("unreachable", {})
