package api

import (
	"encoding/csv"
	"net/http"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// exportContacts writes the address book as a CSV table that spreadsheets open and the import reads.
func (s *contactRoutes) exportContacts(w http.ResponseWriter, r *http.Request) error {
	if !actorOf(r).SeesContacts() {
		return dispatch.Lacks(identity.TalkAnywhere)
	}
	var rows [][]string
	err := s.record.View(func(v *state.View) error {
		units, err := v.Units()
		for _, u := range units {
			if err != nil {
				return err
			}
			if u.Revoked || u.Kind == state.GatewayUnit {
				continue
			}
			var x state.Contact
			x, err = v.Contact(u.Number)
			number := u.Number.String()
			if u.Number.InBook() { // a person who is only in the address book has just a placeholder number
				number = ""
			}
			rows = append(rows, []string{number, u.Name, kindName(u.Kind), u.Org, x.Duty, strings.Join(x.Mobiles, "、"),
				string(x.Division), mentionOf(v, x.Deputy), mentionOf(v, x.Superior)})
		}
		return err
	})
	if err != nil {
		return err
	}
	s.audit.Action(actorOf(r), "contacts.export", "", "")
	w.Header().Set("Content-Type", "text/csv; charset=utf-8")
	w.Header().Set("Content-Disposition", `attachment; filename="contacts.csv"`)
	if _, err := w.Write([]byte("\uFEFF")); err != nil { // the BOM tells spreadsheets that this is UTF-8
		return nil // the client has gone
	}
	out := csv.NewWriter(w)
	// Number, name, kind, organisation, duty, mobiles, division code, deputy, superior.
	header := []string{"号码", "姓名", "类型", "单位", "职务", "手机", "区划代码", "替补", "上级"}
	const always = 6 // the later columns are omitted if they are empty
	fillsLast := func(row []string) bool { return row[len(header)-1] != "" }
	for len(header) > always && !slices.ContainsFunc(rows, fillsLast) {
		header = header[:len(header)-1]
	}
	_ = out.Write(header)
	for _, row := range rows {
		row = row[:len(header)]
		for i := range row {
			row[i] = input.ToCell(row[i])
		}
		_ = out.Write(row)
	}
	out.Flush()
	return nil
}

// kindName gives the Chinese word for a person, a telephone or a terminal.
func kindName(k state.UnitKind) string {
	return map[state.UnitKind]string{state.PersonUnit: "人员", state.PhoneUnit: "话机", state.TerminalUnit: "终端"}[k]
}

// mentionOf names a person so that the import tells them from namesakes.
func mentionOf(v *state.View, n fusion.Number) string {
	u, err := v.Unit(n)
	if err != nil || u.Revoked {
		return ""
	}
	if c, _ := v.Contact(n); n.InBook() && len(c.Mobiles) > 0 {
		return u.Name + " " + c.Mobiles[0]
	}
	return u.Name + " " + n.String()
}
