package support

import (
	"archive/zip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"strings"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// Command declares "support". It works without a running server too, and with a broken configuration.
func Command() cmdline.Command {
	return cmdline.Command{
		Name: "support", Words: "[FILE.zip]",
		Summary: "Write status, configuration and warnings into a file without secrets.",
		Example: "guantong support /tmp/support.zip", Run: writeFile,
	}
}

func writeFile(ctx context.Context, call cmdline.Call) error {
	c, flaw := call.ConfigOrSalvage()
	if flaw != nil {
		_, _ = fmt.Fprintln(call.Err, problem.Say("配置文件有错，只记下出错的位置：",
			"The configuration is broken, so the file only says where:").In(language.Terminal()), flaw)
	}
	name := append(call.Words, time.Now().Format("guantong-support-20060102-150405.zip"))[0]
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(writeSupport(ctx, c, flaw, file), osdir.Close(file)); err != nil {
		return errors.Join(err, os.Remove(name))
	}
	return call.Print(name+problem.Say("：不含密码、密钥和消息内容，含设备名称和网络地址。",
		" has no passwords, keys or messages. It has names and network addresses.").In(language.Terminal()), nil)
}

// supportLogLines is how far back the log is searched for warnings.
const supportLogLines = "20000"

// part is one file in the archive.
type part struct {
	name string
	read func() (string, error)
}

// parts lists the files. flaw is the error in the configuration, or nil.
func parts(ctx context.Context, c config.Config, flaw error) []part {
	asked := func(line string) (string, error) {
		var answer json.RawMessage
		err := controlapi.At(c.Data).Ask(ctx, line, &answer)
		text, _ := json.MarshalIndent(answer, "", "  ")
		return string(text), err
	}
	list := []part{
		{"machine.txt", func() (string, error) { return describeMachine(c.Program.Version) }},
		{"configuration.yaml", func() (string, error) { return describeConfiguration(c, flaw) }},
		{"warnings.log", func() (string, error) { return loggedWarnings(ctx) }},
	}
	if c.Data == "" {
		const why = "The server was not asked, since its data directory isn't known. Name it with -data.\n"
		return append(list, part{"status.txt", func() (string, error) { return why, nil }})
	}
	return append(list,
		part{"status.json", func() (string, error) { return asked("status") }},
		part{"gateways.json", func() (string, error) { return asked("gateways") }},
		part{"sites.txt", func() (string, error) { return controlapi.At(c.Data).Request(ctx, "site", "list") }})
}

// describeConfiguration leaves a broken one out: a secret may stand under any key, and its errors quote values.
func describeConfiguration(c config.Config, flaw error) (string, error) {
	if flaw == nil {
		return withoutSecrets(c)
	}
	return fmt.Sprintf("# The configuration is broken, and is left out. \"guantong config check\" says why.\nerrors_at: [%s]\n",
		strings.Join(placesOf(flaw), ", ")), nil
}

func writeSupport(ctx context.Context, c config.Config, flaw error, w io.Writer) error {
	archive := zip.NewWriter(w)
	for _, part := range parts(ctx, c, flaw) {
		text, err := part.read()
		if err != nil {
			text = "not available: " + err.Error()
		}
		entry, err := archive.CreateHeader(&zip.FileHeader{Name: part.name, Method: zip.Deflate, Modified: time.Now()})
		if err == nil {
			_, err = io.WriteString(entry, blankMobiles(shortenURLs(text)))
		}
		if err != nil {
			return err
		}
	}
	return archive.Close()
}

func describeMachine(version string) (string, error) {
	text := fmt.Sprintln("guantong", version, runtime.Version(), runtime.GOARCH, runtime.NumCPU(), "cores", time.Now())
	for _, name := range []string{"/etc/os-release", "/proc/version", "/proc/loadavg", "/proc/meminfo"} {
		content, _ := os.ReadFile(name) // not every system has each
		text += "\n" + string(content)
	}
	return text, nil
}

var warningLine = regexp.MustCompile(`(?m)^.*level(=|":")(WARN|ERROR).*$`)

// loggedWarnings leaves all other lines out: a first start prints passwords.
func loggedWarnings(ctx context.Context) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, controlapi.Timeout)
	defer cancel()
	log, err := exec.CommandContext(ctx, "journalctl", "-u", "guantong", "-o", "cat", "-n", supportLogLines).Output()
	if err == nil && len(log) == 0 {
		err = errors.New("the journal has no lines of guantong.service")
	}
	return withoutReloadCauses(strings.Join(warningLine.FindAllString(string(log), -1), "\n")), err
}
