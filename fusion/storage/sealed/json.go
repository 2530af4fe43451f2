package sealed

import (
	"encoding/json"
	"errors"
	"io/fs"
)

// JSON is a value in a small file of a data directory.
type JSON[T any] struct {
	Vault Vault
	Name  string // path of the file
}

// Load reads the value, which is empty if there is no file.
func (f JSON[T]) Load() (v T, err error) {
	b, err := f.Vault.ReadFile(f.Name)
	if errors.Is(err, fs.ErrNotExist) {
		return v, nil
	}
	if err == nil {
		err = json.Unmarshal(b, &v)
	}
	return v, err
}

// Save writes the value.
func (f JSON[T]) Save(v T) error {
	b, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return f.Vault.WriteFile(f.Name, b)
}
