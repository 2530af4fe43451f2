package night

import (
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
)

func landslide(tag string) state.ReportForm {
	return state.ReportForm{
		Kind: "11D01", Title: tag + " 山体滑坡", Place: "后山村", Text: "一户房屋被埋", Counts: map[string]int{"missing": 1},
	}
}

// reportUpwards signs a first report for the site above.
func (n *night) reportUpwards() error {
	s := n.anySite()
	if s.parent == nil {
		s = n.county()
	}
	from, tag := s.withRole(dispatcher), n.newTag()
	var r state.Report
	if err := n.post(from, sdk.NewID(), "/reports", wire.ReportDraft{Form: landslide(tag)}, &r); err != nil {
		return err
	}
	signature := wire.ReportSignature{Revision: r.Revision, Signer: "带班领导"}
	if err := n.post(from, sdk.NewID(), "/reports/"+r.ID.String()+"/sign", signature, nil); err != nil {
		return err
	}
	a := Action{Tag: tag, What: "signs a report for " + s.parent.name, Meant: []Party{s.parent.party()}}
	n.trackAction(from, a, func(l *Look) error { return n.readReport(l, from, r.ID) }, reportView(r.Incident))
	return nil
}

func (n *night) reportFromField() error {
	s := n.anySite()
	from, tag, id := s.withRole(warden), n.newTag(), sdk.NewID()
	if err := n.post(from, id, "/field-reports", wire.FieldReportRequest{Form: landslide(tag)}, nil); err != nil {
		return err
	}
	a := Action{Tag: tag, What: "reports a landslide from the phone", Meant: []Party{s.party()}}
	n.trackAction(from, a, func(l *Look) error { return n.readFieldReport(l, from, id) }, nil)
	return nil
}
