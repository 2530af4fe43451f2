package console

import (
	"bytes"
	"net/http"
	"path"
)

// RehearsalPages is Pages for a copy of the site that was restored from a backup as a test (恢复验证). A red
// strip says so. It is a part of the HTML, so it shows before any log-in and on every page.
func RehearsalPages() (http.Handler, error) { return servePages(markRehearsal) }

func markRehearsal(name string, body []byte) []byte {
	if path.Ext(name) != ".html" {
		return body
	}
	body = bytes.Replace(body, []byte("<title>"), []byte("<title>【恢复验证】"), 1)
	return bytes.Replace(body, []byte("</body>"), []byte(rehearsalStrip+"</body>"), 1)
}

// rehearsalStrip has both languages, because no script runs in it. The pages fill the window, so the strip's
// style makes them shorter by its height.
const rehearsalStrip = `<style>
html { --rehearsal: max(2rem, 32px); }
@media (max-width: 1000px) { html { --rehearsal: 64px; } }
html body { padding-top: var(--rehearsal); box-sizing: border-box; }
html body #app, html body #app > * { max-height: calc(100vh - var(--rehearsal)); }
#rehearsal {
  position: fixed; top: 0; left: 0; right: 0; z-index: 2147483647; height: var(--rehearsal); box-sizing: border-box;
  display: flex; flex-wrap: wrap; align-content: center; align-items: baseline; justify-content: center;
  padding: 0 .4em; overflow: hidden; pointer-events: none; text-align: center;
  background: #b3001b; color: #fff; font-size: max(.9rem, 14px); line-height: 1.2;
}
#rehearsal small { margin-left: .8em; font-size: .7em; }
</style>
<div id="rehearsal" role="alert" data-testid="rehearsal">
<b>恢复验证副本，不是真实站点：消息和求救发不出去，也收不到</b>
<small lang="en">Rehearsal of a restore, not the real site: no message or alert leaves or arrives</small>
</div>
`
