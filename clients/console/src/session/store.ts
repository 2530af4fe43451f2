import { defineStore } from 'pinia'
import { computed, ref } from 'vue'
import { useDrafts } from '../ui/drafts'
import { grown as backoff } from '../wire/again'
import { WireError, get, post, whenLoggedOut } from '../wire/http'
import { nodes } from '../wire/nodes'
import type { LoginReply, Me, RenewReply, SiteInfo, TokenReply } from '../wire/types'
import { beforeLogOut } from './leaving'

export type Phase = 'loading' | 'login' | 'password' | 'ready'
export type Right = Me['rights'][number]

/** The minimum pause between attempts to resume the session while the server doesn't answer. */
const RETRY_MS = 2000

/** The logged-in user and their rights. The server enforces them; the page hides what it refuses. */
export const useSession = defineStore('session', () => {
  const phase = ref<Phase>('loading')
  const me = ref<Me>()
  const site = ref<SiteInfo>()
  const reason = ref('')
  /** When the session ends, in the server's time. 0: unknown. */
  const expires = ref(0)

  const name = computed(() => me.value?.user.name ?? '')
  const unit = computed(() => me.value?.unit.number ?? 0)
  const position = computed(() => me.value?.position)
  const has = (right: Right): boolean => me.value?.rights?.includes(right) ?? false

  const drafts = useDrafts()
  let lastUser = ''
  const userChangeHandlers: (() => void)[] = []
  /** Calls f before a different user enters, so that they don't see what the last one left in this page. */
  const whenOther = (f: () => void): void => { userChangeHandlers.push(f) }

  function enter(m: Me): void {
    if (lastUser && lastUser !== m.user.name) for (const f of userChangeHandlers) f()
    lastUser = m.user.name
    drafts.open(lastUser)
    me.value = m
    phase.value = m.user.must_change ? 'password' : 'ready'
  }

  /** The browser's cookie is only valid for the page's own node. The token is for the others. */
  async function fetchToken(): Promise<void> {
    try {
      const reply = await post<TokenReply>('/me/token')
      nodes.token = reply.token
      expires.value = reply.expires ?? 0
    } catch { /* then this page stays at its own node */ }
  }

  /** Resumes the session from the browser's cookie. Retries until the server answers: the desk may be unattended. */
  async function resume(): Promise<void> {
    if (me.value) return // somebody has logged in by the form meanwhile
    try {
      const m = await get<Me>('/me')
      await fetchToken()
      reason.value = ''
      enter(m)
    } catch (err) {
      if (me.value) return
      const transient = err instanceof WireError && (err.transient || err.status >= 500)
      phase.value = 'login'
      reason.value = transient ? 'unreachable' : ''
      if (transient) setTimeout(() => void resume(), backoff(RETRY_MS, 0))
    }
  }

  /** Logs in. Returns false if the second factor is still missing. */
  async function login(user: string, password: string, totp: string): Promise<boolean> {
    const reply = await post<LoginReply>('/login', { user, password, ...(totp ? { totp } : {}) })
    if (reply.needs_totp) return false
    await admit(reply)
    return true
  }
  /** Starts the session from a login reply, of either a password login or a phone's. */
  async function admit(reply: LoginReply): Promise<void> {
    nodes.token = reply.token ?? ''
    expires.value = reply.expires ?? 0
    nodes.learn(reply.nodes)
    reason.value = ''
    enter(reply.me ?? (await get<Me>('/me')))
  }

  /** Extends the session. Returns false if the second factor is still missing. */
  async function renew(password: string, totp: string): Promise<boolean> {
    const reply = await post<RenewReply>('/me/renew', { password, ...(totp ? { totp } : {}) })
    if (reply.needs_totp) return false
    expires.value = reply.expires ?? 0
    if (me.value?.restraint) await refresh()
    return true
  }

  async function changePassword(old: string, fresh: string): Promise<void> {
    await post('/me/password', { old, new: fresh })
    try { enter(await get<Me>('/me')) } catch { out('password_changed') }
  }

  /** Reads the user again, because their rights have changed. */
  async function refresh(): Promise<void> { try { enter(await get<Me>('/me')) } catch { /* the next welcome has it, too */ } }

  /** Checks whether the session is still valid. If not, the response itself logs this page out. */
  async function probe(): Promise<void> { try { await get<Me>('/me') } catch { /* reported by whoever needs the link */ } }

  async function logout(): Promise<void> {
    await Promise.all([...beforeLogOut].map((work) => work()))
    try { await post('/logout') } finally { out(''); drafts.dropAll() }
  }

  /** Ends the session in this page, and shows the login form with the reason. */
  function out(why: string): void {
    nodes.token = ''
    expires.value = 0
    me.value = undefined
    reason.value = why
    phase.value = 'login'
  }
  whenLoggedOut(() => { if (phase.value === 'ready' || phase.value === 'password') out('session_ended') })

  return {
    phase, me, site, reason, expires, name, unit, position, has, resume, fetchToken, renew, whenOther, refresh, probe, login, admit, changePassword, logout,
    out,
  }
})
