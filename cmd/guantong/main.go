// Command guantong is the server of a site (站点), and the tool with which its operators manage it.
//
// Start reading here, in server.go, which creates the server's parts, and in parts.go, which lists those that
// run. config.go reads guantong.yaml, which contains the defaults and explains each key. Most other files
// connect one part to the others. MANUAL.md is for operators.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	build "github.com/guantong-net/guantong/cmd/internal/version"
	"github.com/guantong-net/guantong/transports/serial/ptt"
)

// version is set by the linker. Otherwise main takes it from the build information.
var version string

const usage = `Guantong 贯通: emergency communications that go on when the network is gone.

  guantong serve  [-config FILE] [-data DIR] [-no-trial]   run the server; the first start sets up a trial site, unless -no-trial is given
  guantong setup  [-config FILE] [-lang zh|en]   ask for number, name, key and backup target; set up a site, or change it
  guantong setup  [-number N] [-name NAME] [-key FILE] [-backup DIR] [-separate-admins y|n] [-end-trial]   the same without questions
  guantong init   [-config FILE] [-data DIR]     set up a site for production, with three separate administrators
  guantong init   [-config FILE] -trial | -join TOKEN@HOST:7400   set up a trial site, or join a site as another node
  guantong init   [-config FILE] -seal ...       also make the key in seal.key_file, which encrypts the data
  guantong config check [FILE]                   check a configuration; "guantong config show" prints the manual
  guantong status [-config FILE] [-json]         show the running server's status; a program gets JSON
  guantong doctor [-config FILE] [-json] [-lang zh|en]   list the site's problems, and what to do about each
  guantong support [-config FILE] [FILE.zip]     write a file without secrets for whoever helps you
  guantong token  [-config FILE] [-valid 1h]     print a token for a new node: guantong serve -join TOKEN@HOST:7400
  guantong handover [-config FILE] [NODE]        give leadership to another node
  guantong node [-config FILE] drain|serve|remove NODE   stop a node from leading, allow it again, or remove the node
  guantong node [-config FILE] address NODE HOST:7400    say where another node is now, after all nodes have moved
  guantong site [-config FILE] card              print our site's card, which another site needs to enrol us
  guantong site [-config FILE] admit CARD [wait | HOST:7400 ...] [via=SITE,...]   enrol another site, or change how it is reached
  guantong site [-config FILE] invite SITE [2h]  print a token with which that site can enrol once, before it expires
  guantong site [-config FILE] enrol TOKEN@HOST:7400   enrol this site and the inviting one with each other
  guantong site [-config FILE] join TOKEN@HOST:7400 [CODE]   the same, and take that site as our parent in the tree
  guantong site [-config FILE] link HOST:7400    make an extra link with any site of our tree, without an invitation
  guantong site [-config FILE] place CODE|none [under SITE]   set our division's code (GB/T 2260) and the site above ours
  guantong site [-config FILE] cut SITE          stop all traffic with another site at once
  guantong site [-config FILE] follow SITE INCARNATION   choose the real one, if a site and its restored copy are both running
  guantong site [-config FILE] settle SITE       end the alarm about that site's missing messages
  guantong site [-config FILE] share GROUP [SITE | below=SITE ...]   set the sites that share one of our groups
  guantong site [-config FILE] list              list the other sites and their links
  guantong site [-config FILE] tree              list all sites of the tree, and what is wrong with them
  guantong field [-config FILE] enrol UNIT FILE [HOST:7400 ...]   write a field terminal's credential; this revokes the unit's earlier one
  guantong field [-config FILE] cut UNIT         revoke a field terminal's keys
  guantong field [-config FILE] list             list the field terminals and their links
  guantong courier export [-config FILE] FILE [SITE ...]   write what waits for other sites into an encrypted file, to carry there (离线摆渡)
  guantong courier import [-config FILE] FILE    import such a file; a second import changes nothing
  guantong courier show FILE                     show such a file's sender, recipients, time and size
  guantong warning check [-covers CODE|LAT,LON] [-signer KEY] FILE ...   show what a warning's file says (预警), and which faults were corrected
  guantong warning convert -to cap FILE          print a warning as CAP 1.2
  guantong warning convert -to ebm -from ID -dest ID -number N -key KEY -cert-sn SN FILE   write a signed broadcast packet (应急广播); the manual has more options
  guantong export verify [-key FINGERPRINT] FOLDER|FILE.zip   check that the export of a review (复盘) is complete and unchanged
  guantong checkup [-config FILE] [-json] [last|stop]   probe all links, gateways, duty telephones and the backup (汛前检查)
  guantong reload [-config FILE] [-wait 10s]     take changed trunks, text gateways, modems and cameras into use
  guantong gateway list [-config FILE]           list the connected radios and other devices, with their states
  guantong gateway test [-config FILE] [-for 5s] [-transmit] [-report FILE] NAME   test a radio's levels, squelch, keying, lead and tail
  guantong backup [-config FILE] status|now      show the automatic backups of all nodes, or make this node's now
  guantong backup [-config FILE] -to DIR [-key FILE]     back up the running site; a second run resumes or updates DIR; -to - | ssh ...
  guantong restore [-config FILE] -from DIR [-key FILE] [-check]   restore a backup into an empty data directory, or only check it
  guantong restore [-config FILE] -from DIR -rehearse    restore for a rehearsal, without links and gateways
  guantong restore [-config FILE] -from DIR -list | -generation NAME   list automatic backups, or take an older one
  guantong restore [-config FILE] -from DIR -configuration /etc/guantong   restore only the configuration
  guantong restore [-config FILE] -from https://HOST/BUCKET -key-id ID -secret-file FILE ...   restore from S3 storage
  guantong upgrade [-config FILE] status|confirm|undo    show an upgrade, finish it, or prepare for the old program
  guantong recover [-config FILE] -force         make this stopped node the whole site, if the others are lost for good
  guantong rejoin [-config FILE] -join TOKEN@HOST:7400   bring back a stopped node after a recovery, with the data that only it has
  guantong rekey [-config FILE] FILE             change the key of an encrypted data directory (with the server stopped)
  guantong state hash [-config FILE]             print the running node's last applied log entry and its state's hash
  guantong user reset [-config FILE] NAME        give a user a one-time password; clear second factor and lock
  guantong audit verify [-config FILE] [-since HEAD]   check the audit chain (with the server stopped)
  guantong ca [-config FILE] [-fingerprint]      print the site's CA certificate for telephones and programs, or the fingerprints
  guantong ca [-config FILE] -limited            print the CA for smartphones and browsers, which is valid only for this site
  guantong ca [-config FILE] -openssl            print the same CA for curl and other programs with OpenSSL
  guantong ca [-config FILE] limit [-narrow] [NAME ...]   make such a CA for the names and addresses of all nodes, and for these
  guantong ca [-config FILE] replace -force      give the site new keys after a server was stolen (with all nodes stopped)
  guantong version
`

func main() {
	version = build.Of(version)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:], os.Stdout, os.Stderr); err != nil {
		fmt.Fprintln(os.Stderr, "guantong:", err)
		os.Exit(exitCode(err))
	}
}

var errUsage = errors.New("see guantong help")

// exitCode tells scripts why a command failed.
func exitCode(err error) int {
	switch {
	case errors.Is(err, errUsage):
		return 2
	case errors.Is(err, errNoSite):
		return 3
	}
	return 1
}

func run(ctx context.Context, args []string, out, errOut io.Writer) error {
	name, rest := "serve", args
	if len(args) > 0 && args[0] != "" && args[0][0] != '-' {
		name, rest = args[0], args[1:]
	}
	switch name {
	case "serve":
		return serveCommand(ctx, rest, out, errOut)
	case "setup":
		return setupCommand(ctx, rest, os.Stdin, out)
	case "init":
		return initCommand(ctx, rest, out)
	case "config":
		return configCommand(ctx, rest, out)
	case "status":
		return statusCommand(ctx, rest, out)
	case "doctor":
		return doctorCommand(ctx, rest, out)
	case "support":
		return supportCommand(ctx, rest, out)
	case "token", "handover", "node", "state", "site":
		return nodeCommand(ctx, name, rest, out)
	case "field":
		return fieldCommand(ctx, rest, out)
	case "courier":
		return courierCommand(ctx, rest, out)
	case "warning":
		return warningCommand(rest, out, errOut)
	case "export":
		return exportCommand(rest, out)
	case "checkup":
		return checkupCommand(ctx, rest, out)
	case "reload":
		return reloadCommand(ctx, rest, out)
	case "gateway":
		return gatewayCommand(ctx, rest, out)
	case "backup":
		return backupCommand(ctx, rest, out, errOut)
	case "restore":
		return explainRestoreError(restoreCommand(ctx, rest, out), errOut)
	case "upgrade":
		return upgradeCommand(ctx, rest, out)
	case "recover":
		return recoverCommand(ctx, rest, out)
	case "rejoin":
		return rejoinCommand(ctx, rest, out)
	case "rekey":
		return rekeyCommand(ctx, rest, out)
	case "user":
		return userCommand(ctx, rest, out)
	case "audit":
		return auditCommand(ctx, rest, out)
	case "ca":
		return caCommand(ctx, rest, out)
	case "version":
		_, err := fmt.Fprintln(out, "guantong", version)
		return err
	case "let-go": // internal: the helper process that releases a radio's PTT if the server dies
		return ptt.Main(rest)
	case "help":
		_, err := fmt.Fprint(out, usage)
		return err
	}
	return fmt.Errorf("unknown command %q: %w", name, errUsage)
}

// parseCommand parses the flags and words of a command, and loads its configuration.
func parseCommand(name string, args []string, addFlags ...func(*flag.FlagSet)) (c config, rest []string, err error) {
	fs := flag.NewFlagSet("guantong "+name, flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	path := fs.String("config", "", "configuration file")
	data := fs.String("data", "", "data directory")
	for _, add := range addFlags {
		add(fs)
	}
	for len(args) > 0 { // flags may follow words: guantong state hash -config FILE
		if err := fs.Parse(args); err != nil {
			return c, nil, fmt.Errorf("%s: %w: %w", name, err, errUsage)
		}
		left := fs.Args()
		if consumed := len(args) - len(left); consumed > 0 && args[consumed-1] == "--" { // "--" ends the flags
			rest = append(rest, left...)
			break
		}
		if len(left) > 0 {
			rest, left = append(rest, left[0]), left[1:]
		}
		args = left
	}
	if c, err = loadConfig(*path); err != nil {
		return c, nil, err
	}
	if *data != "" {
		c.Data = *data
	}
	return c, rest, nil
}

func configCommand(ctx context.Context, args []string, out io.Writer) error {
	if len(args) == 1 && args[0] == "show" {
		_, err := out.Write(defaultConfig)
		return err
	}
	if len(args) == 3 && args[1] == "-config" { // as the other commands take it
		args = []string{args[0], args[2]}
	}
	if len(args) == 0 || args[0] != "check" || len(args) > 2 {
		return fmt.Errorf("config: %w", errUsage)
	}
	path := ""
	if len(args) == 2 {
		path = args[1]
	}
	c, err := loadConfig(path)
	if err = errors.Join(err, c.checkUnused(), c.warningGatewayFlaws()); err != nil {
		return err
	}
	checked, err := c.missingNumbers(ctx)
	if err != nil {
		return err
	}
	output := strings.Join(slices.Concat([]string{"configuration is good"}, c.DMR.Notes(), c.WarningsOut.notes(),
		c.WarningsOut.smsNotes()), "\n")
	if !checked {
		output += "\nwhether its units, groups and positions exist can be checked while the server runs, in this version or a later one"
	}
	_, err = fmt.Fprintln(out, output)
	return err
}

func logger(w io.Writer, c logConfig) (*slog.Logger, error) {
	var level slog.Level
	if err := level.UnmarshalText([]byte(c.Level)); err != nil {
		return nil, fmt.Errorf("level %q: one of debug, info, warn, error", c.Level)
	}
	opt := &slog.HandlerOptions{Level: level}
	switch c.Format {
	case "text":
		return slog.New(slog.NewTextHandler(w, opt)), nil
	case "json":
		return slog.New(slog.NewJSONHandler(w, opt)), nil
	}
	return nil, fmt.Errorf("format %q: text or json", c.Format)
}
