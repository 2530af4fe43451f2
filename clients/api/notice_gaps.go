package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/state"
)

// listNoticeGaps lists the open notices that a site or an outlet lacks. Pages ask for it often.
func (s *noticeRoutes) listNoticeGaps(r *http.Request) (page[wire.NoticeGaps], error) {
	if err := actorOf(r).NeedSeesAll(); err != nil {
		return page[wire.NoticeGaps]{}, err
	}
	links, err := s.siteLinks()
	if err != nil {
		return page[wire.NoticeGaps]{}, err
	}
	list, err := view(s, func(v *state.View) (list []wire.NoticeGaps, err error) {
		ids, err := v.OpenNotices()
		for i := 0; i < len(ids) && err == nil; i++ {
			var x wire.NoticeGaps
			x, err = s.notices.Gaps(v, ids[i], links)
			if len(x.Silent)+len(x.Stalled)+len(x.Outlets) > 0 {
				list = append(list, x)
			}
		}
		return list, err
	})
	return pageOf(list), err
}
