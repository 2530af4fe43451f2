import { defineStore } from 'pinia'
import { computed, ref } from 'vue'
import { i18n } from '../../i18n'
import { useRecord } from '../../record/store'
import { useSession } from '../../session/store'
import { ask } from '../../ui/ask'
import { attempt } from '../../ui/fault'
import { now } from '../../ui/time'
import { all, del, post } from '../../wire/http'
import type { EnrolledPhone, ID, Num, PhoneInvitation, PhoneInvitationRequest } from '../../wire/types'

/** A team's phones often enrol together, so their events share one reload. */
const DEBOUNCE_MS = 300
/** The server's limit of people in one invitation. */
const MAX_PEOPLE = 500

/** Invitations of phones, and who has enrolled. They are read while a dialog shows them. */
export const useInvitations = defineStore('invitations', () => {
  const session = useSession()
  const invitations = ref<PhoneInvitation[]>([])
  const phones = ref<EnrolledPhone[]>([])
  const followers = ref(0)
  const mayInvite = computed(() => session.has('patch') || session.has('admin_users'))
  const open = computed(() => invitations.value.filter((i) => !i.revoked && i.ends > now.value && i.used < i.uses))
  const inTerm = computed(() => phones.value.filter((p) => !p.ends || p.ends > now.value))
  const enrolled = computed(() => inTerm.value.filter((p) => !p.revoked))
  /** The revoked phones of teams' members who have no other yet. */
  const lost = computed(() => {
    const owners = new Set(enrolled.value.map((p) => p.unit))
    return inTerm.value.filter((p) => p.owner_stays && !owners.has(p.unit) && !useRecord().isGone(p.unit))
  })

  async function load(): Promise<void> {
    [invitations.value, phones.value] = await Promise.all([
      all<PhoneInvitation>('/phones/invitations'), all<EnrolledPhone>('/phones?limit=500'),
    ])
  }
  let timer: ReturnType<typeof setTimeout> | undefined
  useRecord().watch((ev) => {
    if (!followers.value || !['phone', 'phone_invitation'].includes(ev.type)) return
    clearTimeout(timer)
    timer = setTimeout(() => void load().catch(() => undefined), DEBOUNCE_MS) // the next event tries again
  })
  /** Keeps both lists up to date until the returned function is called. */
  function follow(): () => void {
    followers.value++
    void attempt(load)
    return () => { followers.value-- }
  }
  async function invite(q: PhoneInvitationRequest): Promise<PhoneInvitation> {
    const created = await post<PhoneInvitation>('/phones/invitations', q)
    invitations.value = [created, ...invitations.value.filter((i) => i.id !== created.id)]
    return created
  }
  async function withdraw(i: PhoneInvitation): Promise<void> { await del(`/phones/invitations/${i.id}`); await load() }
  /** Makes as many invitations as the people need, and returns the first. */
  async function invitePeople(people: Num[], q: PhoneInvitationRequest): Promise<ID> {
    const parts = Math.ceil(people.length / MAX_PEOPLE)
    const made: PhoneInvitation[] = []
    for (let i = 0; i < parts; i++) {
      const team = parts > 1 ? i18n.global.t('invite.part', { title: q.team?.slice(0, 24), n: i + 1, of: parts }) : q.team
      made.push(await invite({ ...q, team, people: people.slice(i * MAX_PEOPLE, (i + 1) * MAX_PEOPLE) }))
    }
    return made[0].id
  }
  /** Makes the code with which a phone's owner enrols another one. */
  async function inviteAgain(p: EnrolledPhone): Promise<ID> {
    return (await invite({ people: [p.unit], team: useRecord().nameOf(p.unit) })).id
  }
  /** Asks, and revokes a phone. Its owner stays. */
  async function revoke(p: EnrolledPhone): Promise<void> {
    const { t } = i18n.global
    if (!await ask(t('invite.revoke_sure', { whom: useRecord().nameOf(p.unit) }), t('invite.revoke'), true)) return
    await del(`/phones/${p.id}`)
    await load()
  }
  /** Asks, revokes a team's member, and offers to withdraw the code with which they could enrol again. */
  async function revokeOwner(p: EnrolledPhone): Promise<void> {
    const { t } = i18n.global
    const whom = useRecord().nameOf(p.unit)
    if (!await ask(t('invite.revoke_owner_sure', { whom }), t('invite.revoke_owner'), true)) return
    await del(`/phones/owners/${p.id}`)
    await load()
    const i = open.value.find((x) => x.id === p.invitation && !x.people)
    if (i && await ask(t('invite.withdraw_too', { whom: i.team ?? i.user }), t('invite.withdraw'), true)) await withdraw(i)
  }
  return {
    invitations, phones, open, enrolled, lost, mayInvite,
    follow, invite, invitePeople, inviteAgain, withdraw, revoke, revokeOwner,
  }
})
