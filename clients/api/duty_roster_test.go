package api_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const townshipHeads = `姓名,单位,职务,手机,区划代码
东岭镇长,云溪县/东岭镇,镇长,13900000001,331124100
西溪乡长,云溪县/西溪乡,乡长,13900000003,331124201
南湾镇长,云溪县/南湾镇,镇长,13900000004,331124101
`

func TestDeputiesAndSuperiorsAreImportedAndExported(t *testing.T) {
	t.Parallel()
	h := addressBookSite(t)
	dave := login(t, h, "dave")
	load := func(list string, check bool) (rows string) {
		for _, r := range must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader(list), check)).Rows {
			rows += r.Action + r.Error + " " + r.Warning + ","
		}
		return rows
	}
	load(townshipHeads, false)
	const list = "姓名,手机,替补,上级\n东岭镇长,,陈伟 13900000012,南湾镇长\n陈伟,13900000011,,无此人\n" +
		"陈伟,13900000012,,\n西溪乡长,13900000003,陈伟,\n"
	for _, check := range []bool{true, false} {
		if got := load(list, check); got != "change ,create other_unknown,create ,same other_ambiguous," {
			t.Error(got)
		}
	}
	_, export := fetch(t, h, "dora", "/contacts/export")
	if !strings.Contains(export, "东岭镇长,人员,云溪县/东岭镇,镇长,13900000001,331124100,陈伟 12010,南湾镇长 12008") {
		t.Error(export)
	}
	if got := load(export, true); got == "" || strings.ReplaceAll(got, "same ,", "") != "" {
		t.Error(got)
	}
}

func TestARosterIsPreviewedImportedAndFollowsANewNumber(t *testing.T) {
	t.Parallel()
	h := addressBookSite(t)
	alice, dora, dave := login(t, h, "alice"), login(t, h, "dora"), login(t, h, "dave")
	h.Do(command.UnitSet, state.Unit{Number: fusion.FirstInBook, Name: "孟川", Kind: state.PersonUnit})
	const route, file = "POST /roster/import", "东岭镇值班表\n日期,值班员\n2020年7月1日,孟川、孟三\n"
	for _, r := range []string{route, "GET /on-duty", "PUT /call-rules", "POST /reach-tests", "POST /absences"} {
		wantReply(t, h, alice, r, "", 403, "right_missing")
	}
	wantReply(t, h, dora, route, file, 200, `"kind":"unknown","text":"孟三"`)
	wantReply(t, h, dora, route+"?partial=1&check=1", file, 200, `"applied":false`)
	wantReply(t, h, dora, route+"?day=21:00", file, 400, "roster_hours")
	wantReply(t, h, dora, "GET /on-duty", "", 200, `"items":[]`)
	wantReply(t, h, dora, route+"?choose="+url.QueryEscape("12001:东岭镇/孟三"), file, 200, `"applied":true`)
	must[wire.ImportReply](t)(dave.Import(t.Context(), strings.NewReader("号码,姓名\n3001,孟川\n"), false))
	wantReply(t, h, dora, "GET /on-duty", "", 200, `"units":[12001,13001]`)
	wantReply(t, h, dora, "PUT /roster", `{"name":"东岭镇","revision":1}`, 409, "revision_conflict")
	wantReply(t, h, dora, "POST /absences", `{"unit":13001,"from":2,"to":1}`, 400, "roster_period")
	const rules = `{"edited":true,"lists":{"rounds":1},"rules":[{"name":"甲","colours":["%s"],"rounds":3}]}`
	wantReply(t, h, dora, "PUT /call-rules", fmt.Sprintf(rules, "blue"), 400, "rule_for_red")
	wantReply(t, h, dora, "PUT /call-rules", fmt.Sprintf(rules, "red"), 200, `"revision":1`)
	wantReply(t, h, dave, "GET /audit", "", 200, "甲 红色 0/0/0/0秒 3轮")
	many := func(n int) string {
		return `{"edited":true,"revision":1,"lists":{"rounds":1},"rules":[` +
			strings.Repeat(`,{"colours":["red"],"rounds":1}`, n)[1:] + "]}"
	}
	wantReply(t, h, dora, "PUT /call-rules", many(16), 400, "at most 15 rules")
	wantReply(t, h, dora, "PUT /call-rules", many(15), 200, `"revision":2`)
}
