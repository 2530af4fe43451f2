package peer

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
)

// ErrTerminalRefused means that a field terminal refused a request, so that repeating it is useless.
var ErrTerminalRefused = errors.New("refused")

// AskTerminal sends a request to the local API of the field terminal with this data folder. The answer is JSON;
// nil drops it.
func AskTerminal(ctx context.Context, dataDir, method, path string, body []byte, answer any) error {
	address, err1 := os.ReadFile(filepath.Join(dataDir, "api-address"))
	token, err2 := os.ReadFile(filepath.Join(dataDir, "api-token"))
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	r, err := http.NewRequestWithContext(ctx, method, "http://"+string(address)+path, bytes.NewReader(body))
	if err != nil {
		return err
	}
	r.Header.Set("Authorization", "Bearer "+string(token))
	res, err := http.DefaultClient.Do(r)
	if err != nil {
		return err
	}
	data, err := io.ReadAll(res.Body)
	if err := errors.Join(err, res.Body.Close()); err != nil {
		return err
	}
	if res.StatusCode >= 500 {
		return fmt.Errorf("%s %s: %s: %s", method, path, res.Status, data)
	}
	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("%w: %s %s: %s: %s", ErrTerminalRefused, method, path, res.Status, data)
	}
	if answer == nil {
		return nil
	}
	return json.Unmarshal(data, answer)
}
