"""What must survive."""


class Model:
    """Keeps, for each key, the value that the backup surely has and all later ones. None stands for no value."""

    def __init__(self):
        self.values = {}

    def wrote(self, key, value):
        self.values.setdefault(key, [None]).append(value)

    def erased(self, *keys):
        """An erasure is archived when it succeeds, so no earlier value may return."""
        self.values |= {key: [None] for key in keys}

    def went_back(self, earlier, except_kinds):
        """What was written since is gone, but for the kinds that no restore takes back."""
        self.values = {
            key: values[-1:] if key[0] in except_kinds else earlier.get(key, [None]) for key, values in self.values.items()
        }

    def backed_up(self):
        self.values = self.newest()

    def newest(self):
        return {key: values[-1:] for key, values in self.values.items()}

    def keys_with(self, kind):
        return [key for key, values in self.values.items() if key[0] == kind and values[-1] is not None]

    def crashed(self):
        """Returns the values that each key may have now. Keys with a choice leave the model."""
        allowed = self.values
        self.values = {key: values for key, values in allowed.items() if len(values) == 1}
        return allowed
