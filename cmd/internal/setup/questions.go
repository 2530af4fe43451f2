package setup

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// maxAnswer limits a line that the operator types, in octets.
const maxAnswer = 4096

const usualNodePort = ":7400"

// question is answered at the terminal or by a flag.
type question struct {
	flag, text string
	present    string // an empty answer keeps it
	answer     *string
	check      func(string) (string, error) // returns the answer as it is stored
}

func (q question) accept(answer string) (err error) {
	*q.answer, err = q.check(cmp.Or(strings.TrimSpace(answer), q.present))
	return err
}

func (u *session) questions() []question {
	number := "" // a new site gets no default: two sites with the same number can't be linked
	if u.site.Number != 0 {
		number = strconv.Itoa(int(u.site.Number))
	}
	questions := []question{
		{"-number", u.text("站点编号（1 至 1676，由上级分配，全省不得重复）",
			"Site number (1 to 1676, unique in the province: ask the site above)"), number, &u.number, u.checkNumber},
		{"-name", u.text("站点名称（如：青川县应急管理局）", "Site name"), u.site.Name, &u.name, u.checkName},
		{"-key", u.text("数据密钥文件（建议放在 U 盘上，没有则新建；留空不加密）",
			"Key file that encrypts the data (best on a stick; made if missing; empty: none)"),
			u.old.Seal.KeyFile, &u.key, u.checkKey},
		{"-backup", u.text("备份目录（另一块硬盘、U 盘或共享目录；留空不更改）",
			"Directory for backups (another disk, a stick or a share; empty: no change)"), "", &u.backup, u.checkBackup},
	}
	if u.site.Number != 0 && u.separate == "" { // an existing site keeps its rule
		return questions
	}
	return append(questions, question{"-separate-admins",
		u.text("管理员不能收听，发放账号须经审计管理员批准（等保三级，需两人）？y/n",
			"Administrators hear nothing, and hand out access only with a second person's approval? y/n"),
		"y", &u.separate, u.checkYesNo})
}

func (u *session) checkNumber(answer string) (string, error) {
	n, err := strconv.Atoi(input.Compact(answer))
	if err != nil || n < 1 || n > int(fusion.MaxSite) {
		return "", u.refusal("请填写 1 至 %d 的编号", "give a number from 1 to %d", fusion.MaxSite)
	}
	return strconv.Itoa(n), nil
}

func (u *session) checkName(name string) (string, error) {
	printable := utf8.ValidString(name) && !strings.ContainsFunc(name, unicode.IsControl)
	if name == "" || len(name) > state.MaxName || !printable {
		return "", u.refusal("请填写名称，最长 %d 字节（一个汉字 3 字节），终端须使用 UTF-8",
			"give a name of up to %d bytes in UTF-8", state.MaxName)
	}
	return name, nil
}

// interview repeats each question until its answer is good.
func (u *session) interview(ctx context.Context, in io.Reader) error {
	questions := u.questions()
	if u.site.Number != 0 {
		questions = slices.DeleteFunc(questions, func(q question) bool { return q.answer == &u.key })
	}
	var openPort, endTrial, proceed string
	if u.atTerminal && u.old.Nodes.Listen == "" { // a script that pipes its answers in doesn't expect this question
		usual := "y"
		if u.site.Number != 0 {
			usual = "n"
		}
		questions = append(questions, question{present: usual, answer: &openPort, check: u.checkYesNo,
			text: u.text("开放 7400 端口，供其他服务器和乡镇接入（须凭接入码或证书）？y/n",
				"Open port 7400 for further servers and townships, which need a code or a certificate? y/n")})
	}
	if u.site.Trial {
		questions = append(questions, question{present: "n", answer: &endTrial, check: u.checkYesNo,
			text: u.text("将试用站转为正式站（三员分立，不可撤销）？y/n", "End the trial for good, with three administrators? y/n")})
	}
	questions = append(questions, question{answer: &proceed, check: u.checkYesNo,
		text: u.text("按以上内容设置？y/n", "Apply these answers? y/n")})
	cancelled := u.refusal("已取消，未作任何更改", "cancelled: nothing was changed")
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, maxAnswer)
	for len(questions) > 0 {
		q := questions[0]
		if q.present != "" {
			q.text += " [" + q.present + "]"
		}
		fmt.Fprint(u.out, q.text, ": ")
		if !scanUnlessCancelled(ctx, lines) {
			return cancelled
		}
		if err := q.accept(lines.Text()); err != nil {
			fmt.Fprintln(u.out, " ", err)
			continue
		}
		questions = questions[1:]
	}
	if proceed != "y" {
		return cancelled
	}
	if u.endTrial = endTrial == "y"; openPort == "y" {
		u.listen = usualNodePort
	}
	return nil
}

func (u *session) checkYesNo(answer string) (string, error) {
	switch strings.ToLower(input.Compact(answer)) {
	case "y", "yes", "是":
		return "y", nil
	case "n", "no", "否":
		return "n", nil
	}
	return "", u.refusal("请输入 y（是）或 n（否）", "type y or n")
}

// scanUnlessCancelled reads a line, and lets Ctrl+C end the wait.
func scanUnlessCancelled(ctx context.Context, lines *bufio.Scanner) bool {
	read := make(chan bool, 1)
	go func() { read <- lines.Scan() }()
	select {
	case ok := <-read:
		return ok
	case <-ctx.Done():
		return false
	}
}
