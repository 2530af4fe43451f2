import { defineStore } from 'pinia'
import { useAnswerMatters } from './answers/matters'
import { useHeldMatters } from './arrivals/matters'
import { useCallMatters } from './calls/call_matters'
import { useConferenceMatters } from './conference/matters'
import { useNotifyMatters } from './desktop/matters'
import { useLeftOutMatters, useLostOrderMatters, useOrderedMatters, useUnheardMatters } from './groups/desk_matters'
import { useOrderMatters } from './groups/matters'
import { useLinkMatters } from './links/matters'
import { useMatterRows } from './matter/matters'
import { useOwnMessageMatters } from './messages/own_matters'
import { usePartnerMatters } from './partners/matters'
import { useEnrolmentMatters } from './phone/invite/matters'
import { usePlanMatters } from './plans/matters'
import { useRequestMatters } from './queue/matters'
import { gather } from './queue/order'
import { useQueue } from './queue/store'
import { useReportMatters } from './reports/matters'
import { useSignoffMatters } from './signoff/matters'
import { useStatusMatters } from './status/matters'
import { useNoticeMatters } from './warnings/matters'
import { useOwnNoticeMatters } from './warnings/own_matters'

/** The rows of the queue, from all features. A source is made once, in this store, and outlives a log-in. */
export const useMatters = defineStore('matters', () => {
  const queue = useQueue()
  const rows = gather([
    // This desk itself.
    useStatusMatters(), useRequestMatters(), useLinkMatters(),

    // People who need help, and incidents.
    useMatterRows(), useReportMatters(),

    // Orders, warnings, calls and other work.
    useOrderedMatters(), useOwnNoticeMatters(), useOrderMatters(), useLostOrderMatters(),
    useLeftOutMatters(), useHeldMatters(), useSignoffMatters(), useNoticeMatters(), useAnswerMatters(),
    useCallMatters(), useConferenceMatters(), useUnheardMatters(), useOwnMessageMatters(),
    usePlanMatters(), usePartnerMatters(), useEnrolmentMatters(), useNotifyMatters(),
  ], () => queue.items)
  return { rows }
})
