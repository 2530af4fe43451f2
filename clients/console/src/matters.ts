import { defineStore } from 'pinia'
import { computed } from 'vue'
import { useAnswerMatters } from './answers/matters'
import { useHeldRow } from './arrivals/held_row'
import { useCallMatters } from './calls/call_matters'
import { useConferenceMatters } from './conference/matters'
import { useNotifyMatters } from './desktop/matters'
import {
  useGroupEditMatters, useLeftOutMatters, useLostOrderMatters, useOrderedMatters, useUnheardMatters,
} from './groups/desk_matters'
import { useOrderRow } from './groups/order_row'
import { useDarkSiteRow } from './links/dark_row'
import { useMatterRows } from './matter/matters'
import { useOwnMessageMatters } from './messages/own_matters'
import { usePartnerMatters } from './partners/matters'
import { useEnrolmentMatters } from './phone/invite/matters'
import { useStepRow, useTaskMatters } from './plans/matters'
import { useRequestMatters } from './queue/matters'
import { drawAll, gather } from './queue/order'
import { useDeadlineRow, useUnarrivedRow } from './reports/report_rows'
import { useSignoffRow } from './signoff/signoff_row'
import { useStatusMatters } from './status/matters'
import { useNoticeRow } from './warnings/notice_row'
import { useOwnNoticeMatters } from './warnings/own_matters'

/** The rows of the queue, from all features. Sources and drawers are made once, in this store, and outlive a log-in. */
export const useMatters = defineStore('matters', () => {
  const sources = [
    // The server's matters. A call for help is among them even if the queue can't be read.
    useMatterRows(),

    // This desk's own trouble.
    useStatusMatters(), useRequestMatters(), useLostOrderMatters(), useLeftOutMatters(),

    // Things addressed to this user.
    useOrderedMatters(), useOwnNoticeMatters(), useAnswerMatters(), useOwnMessageMatters(), useTaskMatters(),

    // Calls that ring or run at this desk.
    useCallMatters(), useConferenceMatters(), useUnheardMatters(),

    // Work that has a page of its own, and isn't in the server's queue.
    usePartnerMatters(), useEnrolmentMatters(), useGroupEditMatters(),

    useNotifyMatters(),
  ]
  const drawers = [
    useOrderRow(), useNoticeRow(), useHeldRow(), useSignoffRow(), useStepRow(), useDeadlineRow(), useUnarrivedRow(),
    useDarkSiteRow(),
  ]
  return { rows: gather(sources, drawers), drawn: computed(() => drawAll(drawers)) }
})
