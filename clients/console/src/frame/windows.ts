import { i18n } from '../i18n'
import type { PageName } from '../pages'
import { toast } from '../ui/toast'
import { detached, go } from '../ui/view'

// A second window runs no script of its own: this page draws into it. So the desk keeps one link, one microphone and
// one selection of groups, and nothing sounds twice.

/** Moves a page into a window of its own, and shows the working screen here. */
export function detach(name: PageName): void {
  if (detached.has(name)) { detached.get(name)!.focus(); return }
  const other = window.open('', '', 'popup,width=1280,height=720')
  if (!other) { toast(i18n.global.t('frame.blocked'), 'warn'); return }
  other.document.write('<!doctype html><meta charset="utf-8"><body>')
  other.document.close()
  other.document.title = i18n.global.t(`nav.${name}`)
  // The rules are copied, because the node that served them may be gone.
  const style = other.document.head.appendChild(other.document.createElement('style'))
  style.textContent = [...document.styleSheets].flatMap((sheet) => [...sheet.cssRules].map((r) => r.cssText)).join('\n')
  other.addEventListener('pagehide', () => detached.delete(name))
  detached.set(name, other)
  go('dispatch')
}
