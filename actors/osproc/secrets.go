package osproc

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
)

// maxSecret is well below what Linux allows for one variable.
const maxSecret = 64 << 10

// secrets reads the variables of EnvFiles, as NAME=value. Errors never contain a value.
func (c Config) secrets() (env []string, err error) {
	for _, name := range slices.Sorted(maps.Keys(c.EnvFiles)) {
		value, err := readSecret(c.EnvFiles[name])
		if err != nil {
			return nil, &ConfigError{"EnvFiles", fmt.Sprintf("%s: %q: %v", name, c.EnvFiles[name], err)}
		}
		env = append(env, name+"="+value)
	}
	return env, nil
}

func readSecret(path string) (string, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() { // opening a pipe would block
		return "", errors.New("not a regular file")
	}
	file, err := os.Open(path)
	if err != nil {
		return "", errors.Unwrap(err) // without the path
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, maxSecret+1))
	switch {
	case err != nil:
		return "", err
	case len(text) > maxSecret:
		return "", fmt.Errorf("larger than %d bytes", maxSecret)
	case slices.Contains(text, 0):
		return "", errors.New("contains a zero byte")
	}
	return strings.TrimRight(string(text), "\r\n"), nil
}
