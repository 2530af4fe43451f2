import { h } from 'vue'
import { i18n } from '../i18n'
import { openDialog } from '../queue/dialog'
import { dotted, type Drawer } from '../queue/matter'
import type { ID, QueuePart, SignoffInfo } from '../wire/types'
import SignoffDialog from './SignoffDialog.vue'
import { standingOf } from './standing'
import { useSignoffs } from './store'

const { t } = i18n.global

/** The dialog of a request as it is now. It is gone once somebody has decided. */
function LiveDialog({ id, onClose }: { id: ID; onClose: () => void }) {
  const request = useSignoffs().list.find((x) => x.id === id)
  return request && h(SignoffDialog, { request, onClose })
}
LiveDialog.inheritAttrs = false

const partOf = ({ id, at, title, exercise }: SignoffInfo): QueuePart =>
  ({ kind: 'signoff', object: 'signoff', key: id, since: at, stage: 0, words: title, exercise })

/** Draws what hasn't gone out because it waits for a sign-off, or was rejected. A signer may be no dispatcher. */
export function useSignoffRow(): Drawer {
  const signoffs = useSignoffs()
  const draw: Drawer['draw'] = ([{ key: id, words }]) => {
    const x = signoffs.list.find((request) => request.id === id)
    const label = t(x?.may_sign ? 'signoff.review' : 'queue.open')
    return {
      title: dotted(!x?.rejected && t('signoff.step'), words), line: dotted(t('signoff.unsent'), x && standingOf(x)),
      next: x && { label, testid: 'signoff-open', run: () => openDialog(LiveDialog, { id }) },
      attrs: { 'data-testid': 'signoff' },
    }
  }
  return { object: 'signoff', draw, standIns: (isQueueUnknown) => (isQueueUnknown ? signoffs.list.map(partOf) : []) }
}
