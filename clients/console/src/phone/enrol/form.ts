import { reactive } from 'vue'
import { remembered } from '../../ui/settings'
import { WireError, post } from '../../wire/http'
import type { PhonePreview } from '../../wire/types'
import { STEP_KEY, useAccount } from '../account'
import { usePlace } from '../place'

/** The steps from an opened invitation to an enrolled phone. */
export function useEnrolment() {
  const [account, place] = [useAccount(), usePlace()]
  const { code, request } = account.invitation
  const form = reactive({
    name: '', mobile: '', proof: '', busy: false, texted: false,
    /** Whether the phone's self-named user is the one who enrols. Only they can say that. */
    same: undefined as boolean | undefined,
    preview: undefined as PhonePreview | undefined,
    /** Whom the name and the mobile have found in the address book. */
    found: undefined as PhonePreview | undefined,
  })
  // A small phone may drop the page while its user reads the text.
  const saved = remembered<{ request?: string; form?: object }>(STEP_KEY, {})
  if (saved.request === request) Object.assign(form, saved.form)
  const typed = () => ({ name: form.name.trim(), mobile: form.mobile.trim() || undefined })

  async function step(work: () => Promise<void>): Promise<void> {
    if (form.busy) return
    form.busy = true
    account.fault = ''
    await work().catch(account.fail)
    form.busy = false
  }
  const read = () => step(async () => {
    try { form.preview = await post<PhonePreview>('/phones/preview', { code }) } catch (err) {
      if (!(err instanceof WireError) || !err.reason.startsWith('invitation_')) throw err
      await account.enrol({ name: '' }) // this phone may have used the code up itself, and lost the reply
    }
  })
  const begin = (withPlace: boolean) => step(async () => {
    place.consent(withPlace)
    const found = typed().mobile ? await post<PhonePreview>('/phones/preview', { code, ...typed() }) : undefined
    if (found?.person) form.found = found
    else await account.enrol(typed(), form.same)
  })
  const text = () => step(async () => {
    await post('/phones/proof', { code, ...typed() }, request)
    form.texted = true
    localStorage.setItem(STEP_KEY, JSON.stringify({ request, form: { ...form, busy: false } }))
  })
  const prove = () => step(() => account.enrol({ ...typed(), proof: form.proof }, form.same))
  const claim = () => step(() => account.enrol({ ...typed(), claim: true }, form.same))
  function deny(): void {
    localStorage.removeItem(STEP_KEY)
    if (!form.found) account.leaveInvitation()
    Object.assign(form, { found: undefined, texted: false, proof: '' })
  }
  return { form, read, begin, text, prove, claim, deny }
}
