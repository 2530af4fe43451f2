/** A change that the page has sent. */
export interface Change { what: string; key: string }
/** What pressing a control has done, and the controls that are in sight afterwards. */
export interface Outcome { changes: Change[]; controls: string[] }
export interface Presser {
  /** From now on no change reaches the server. */
  intercept(): void
  controls(): Promise<string[]>
  closeDialogs(): Promise<void>
  /** Presses a control that is in sight, and returns whether there was one. */
  press(name: string): Promise<boolean>
  pressTwice(name: string): Promise<Outcome | undefined>
}
declare global { interface Window { presser: Presser } }

/**
 * Runs in the page, before its scripts. A change waits as on a slow link, and is then refused, so the site stays as it
 * is. `texts` is the source of all our labels.
 */
export function installPresser(texts: string): void {
  /** These ask, or are sent without a press. */
  const NO_ACT = /\/(preview|forecast|check|estimate|ways\/.*|lookups|session|me\/(active|token|battery|consent|arrangements.*))(\?|$)/
  const realFetch = window.fetch.bind(window)
  let [intercepts, reading] = [false, 0]
  let changes: Change[] = []
  let held: (() => void)[] | undefined

  window.open = () => null
  window.print = () => undefined
  window.fetch = async (url, init = {}) => {
    const body = typeof init.body === 'string' ? init.body : ''
    if (!intercepts || (init.method ?? 'GET') === 'GET' || NO_ACT.test(url as string) || /"(delivered|read)"/.test(body)) {
      reading++
      try { return await realFetch(url, init) } finally { reading-- }
    }
    const key = new Headers(init.headers).get('Idempotency-Key') ?? crypto.randomUUID()
    changes.push({ what: `${init.method} ${url as string} ${body.replace(/"(age_ms|at)":\d+/g, '')}`, key })
    if (held) await new Promise<void>((resolve) => held!.push(resolve))
    return Response.json({ error: { fault: 'bad_request', reason: 'refused' } }, { status: 400 })
  }

  const SENDING = '.pocket [aria-disabled=true], [data-testid=outbox]:not([data-waiting="0"])'
  const isSending = () => !held && !!document.querySelector(SENDING)
  async function settle(): Promise<void> {
    for (let [quiet, turns] = [0, 0]; quiet < 3 && turns < 400; turns++) {
      await new Promise((resolve) => setTimeout(resolve, 5))
      quiet = reading || isSending() ? 0 : quiet + 1
    }
  }

  const ours = new Set([...texts.matchAll(/'([^'\n]*)'/g)].map((m) => m[1]))
  const labelOf = (b: HTMLElement) => b.getAttribute('aria-label') ?? b.textContent.trim()
  /** The rows of a list have the same controls, so names, numbers and IDs don't count. */
  function nameOf(b: HTMLElement): string {
    if (b.dataset.testid) return b.dataset.testid.replace(/[0-9a-f]{32}|\d+|\P{ASCII}+/gu, '#')
    const place = b.closest('[role=dialog]')?.querySelector('form')?.getAttribute('id') ?? b.parentElement!.classList[0]
    const component = b.getAttributeNames().find((a) => a.startsWith('data-v-'))
    return [component, place, ours.has(labelOf(b)) ? labelOf(b) : ''].join('/')
  }
  const isLeftOut = (b: HTMLElement) =>
    !!b.closest('[data-hold], [data-always], .toasts, [data-testid^=rail-]') || ['关闭', '取消'].includes(labelOf(b))
  function inSight(): HTMLButtonElement[] {
    const top = [...document.querySelectorAll('#dialogs > *, .urgent')].at(-1) ?? document
    for (const details of top.querySelectorAll('details')) details.open = true
    // The menu shows a page's tab only when its section is open.
    return [...top.querySelectorAll('button')].filter((b) => (b.checkVisibility() || b.closest('nav')) && !isLeftOut(b))
  }

  function fill(field: HTMLInputElement | HTMLSelectElement): void {
    if (field.value || ['file', 'search'].includes(field.type)) return
    if (field instanceof HTMLSelectElement) field.value = [...field.options].find((o) => o.value)?.value ?? ''
    else field.value = /number|numeric|tel/.test(field.type + field.inputMode) ? '10103' : 'Dike-12-north'
    for (const type of ['input', 'change']) field.dispatchEvent(new Event(type, { bubbles: true }))
  }
  /** Some buttons come only when something is written. Returns a function that empties the fields again. */
  async function write(): Promise<() => void> {
    const empty = [...document.querySelectorAll<HTMLInputElement>('form textarea')].filter((x) => !x.value)
    empty.forEach(fill)
    await Promise.resolve()
    return () => { for (const x of empty) Object.assign(x, { value: '' }).dispatchEvent(new Event('input')) }
  }
  /** Finds a control, and fills in its form. */
  async function prepare(name: string): Promise<HTMLButtonElement | undefined> {
    const named = () => inSight().filter((b) => nameOf(b) === name)
    const erase = named().length ? undefined : await write()
    const all = named()
    if (!all.length) erase?.()
    const button = all.find((b) => !b.disabled) ?? all[0]
    const form = button?.type === 'submit' && button.form ? button.form : button?.closest('footer')?.parentElement
    if (!form) return button
    if (form instanceof HTMLFormElement) form.noValidate = true
    form.querySelectorAll<HTMLInputElement>('input, textarea, select[required]').forEach(fill)
    await settle()
    return button
  }
  async function agree(): Promise<boolean> {
    await settle()
    const yes = document.querySelector<HTMLElement>('[data-testid=ask-yes]')
    yes?.click()
    if (yes) await settle()
    return !!yes
  }

  async function controls(): Promise<string[]> {
    await settle()
    const [names, erase] = [inSight().map(nameOf), await write()]
    names.push(...inSight().map(nameOf))
    erase()
    return [...new Set(names)]
  }
  async function press(name: string): Promise<boolean> {
    const button = await prepare(name)
    button?.click()
    await settle()
    return !!button
  }
  async function pressTwice(name: string): Promise<Outcome | undefined> {
    const button = await prepare(name)
    if (!button) return undefined
    ;[changes, held] = [[], []]
    const [before, address] = [inSight().map(nameOf).join(), location.hash]
    const click = async () => { if (button.isConnected) button.click(); await Promise.resolve() } // Vue draws meanwhile
    await click()
    await click()
    if (await agree() && changes.length) { await click(); await agree() }
    for (const release of held.splice(0)) release()
    held = undefined
    await settle()
    const sent = changes.splice(0)
    // Two presses leave a switch as it was.
    if (!sent.length && inSight().map(nameOf).join() === before) await click()
    const hasLeftPage = location.hash !== address && !name.startsWith('nav-') // the menu leads there too
    return { changes: sent, controls: hasLeftPage ? [] : await controls() }
  }
  async function closeDialogs(): Promise<void> {
    for (let i = 0; i < 3; i++) {
      document.body.dispatchEvent(new KeyboardEvent('keydown', { key: 'Escape', bubbles: true, cancelable: true }))
      await Promise.resolve()
    }
  }
  window.presser = { intercept: () => { intercepts = true }, controls, closeDialogs, press, pressTwice }
}
