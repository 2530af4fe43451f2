package tree_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestARestoredNewServerGetsBackOnlyItsOwnWarnings(t *testing.T) {
	p := newProvince(t, 2, 2, 2)
	issue := func() fusion.ID {
		id := p.warnFrom(county)
		p.run(10 * time.Second)
		p.Sites[township].Do(command.NoticeList, state.NoticeListing{Notice: id, Complete: true})
		p.Sites[township].Do(command.NoticeReport, state.IDKey{ID: id})
		p.run(10 * time.Second)
		return id
	}
	stolen := issue()
	p.Sites[county].Isolate()
	p.replaceCounty()
	p.Sites[township].Do(command.PeerCut, state.PeerKey{Site: county})
	p.run(5 * time.Second)
	p.Sites[township].Join(p.Sites[county], "")
	p.run(time.Minute)
	restore := p.Sites[county].Backup()
	own := issue()
	restore()
	p.run(time.Minute)
	_, stolenErr := p.Sites[county].State().Notice(stolen)
	if _, err := p.Sites[county].State().Notice(own); err != nil || stolenErr == nil {
		t.Errorf("its own warning: %v; the stolen server's: %v", err, stolenErr)
	}
}
