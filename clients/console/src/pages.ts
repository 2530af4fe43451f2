import { defineAsyncComponent, type Component } from 'vue'
import AuditPage from './audit/AuditPage.vue'
import CallPage from './calls/CallPage.vue'
import CheckupPage from './checkup/CheckupPage.vue'
import ConferencePage from './conference/ConferencePage.vue'
import DispatchPage from './dispatch/DispatchPage.vue'
import { useDuty } from './duty/store'
import { parts, seesHealth } from './health/address'
import HealthPage from './health/HealthPage.vue'
import JournalPage from './journal/JournalPage.vue'
import MessagePage from './messages/MessagePage.vue'
import PartnersPage from './partners/PartnersPage.vue'
import PeoplePage from './people/PeoplePage.vue'
import PlanPage from './plans/PlanPage.vue'
import { usePlans } from './plans/store'
import PositionPage from './positions/PositionPage.vue'
import ReportPage from './reports/ReportPage.vue'
import ReviewPage from './review/ReviewPage.vue'
import { keepsRoster } from './roster/polled'
import RosterPage from './roster/RosterPage.vue'
import { useSession } from './session/store'
import { page } from './ui/page'
import VideoPage from './video/VideoPage.vue'
import CallBoardPage from './warnings/CallBoardPage.vue'
import { useWarnings } from './warnings/store'
import WarningsPage from './warnings/WarningsPage.vue'

/** This page has a file of its own. It is fetched at once, since the node that served the desk may fail later. */
const loadAdmin = () => import('./admin/AdminPage.vue').then((file: { default: Component }) => file.default)
loadAdmin().catch(() => undefined) // opening the page tries again
const AdminPage = defineAsyncComponent(loadAdmin)

/**
 * The pages of the desk, in the order of their shortcuts. A page's name is its address (`#calls`) and
 * the key of its title (`nav.calls`).
 * A store's `reads` says that the user has the right to read its data.
 */
export const pages = {
  dispatch: page('command', DispatchPage, { largeTalkKey: true, detachable: true }),
  calls: page('contact', CallPage, { largeTalkKey: true }),
  conference: page('pictures', ConferencePage),
  messages: page('contact', MessagePage),
  journal: page('contact', JournalPage, { detachable: true }),
  video: page('pictures', VideoPage, { largeTalkKey: true, detachable: true }),
  positions: page('shift', PositionPage),
  people: page('contact', PeoplePage, { detachable: true }),
  warnings: page('warn', WarningsPage, { inMenu: () => useWarnings().reads }),
  callboard: page('warn', CallBoardPage, { inMenu: () => useWarnings().reads, detachable: true }),
  reports: page('respond', ReportPage, { inMenu: () => useDuty().reads }),
  plans: page('respond', PlanPage, { inMenu: () => usePlans().reads }),
  health: page('system', HealthPage, { inMenu: seesHealth, detachable: true, parts }),
  admin: page('system', AdminPage, {
    inMenu: () => useSession().has('admin_objects') || useSession().has('admin_users'),
  }),
  audit: page('system', AuditPage, { inMenu: () => useSession().has('read_audit') }),
  roster: page('shift', RosterPage, { inMenu: keepsRoster }),
  reachability: page('warn', CheckupPage, {
    inMenu: () => keepsRoster() || useSession().has('see_status'), parts: ['checkup'],
  }),
  review: page('respond', ReviewPage, { inMenu: () => useSession().has('replay_all') }),
  partners: page('respond', PartnersPage, { inMenu: () => useSession().has('patch') }),
}

export type PageName = keyof typeof pages

declare module './ui/view' {
  // eslint-disable-next-line @typescript-eslint/no-empty-object-type -- only an interface can be added to
  interface PageNames extends Record<PageName, unknown> {}
}
