import type { Finding } from './features'
import { harmless, polyfilled } from './handled'
import { checkScripts } from './script'
import { checkStyle } from './style'

function stylesOf(file: string, text: string): string[] {
  if (file.endsWith('.css')) return [text]
  return file.endsWith('.html') ? [...text.matchAll(/<style>(.*?)<\/style>/gs)].map((m) => m[1]) : []
}

/** Finds the features that a site's files use, that the oldest browsers lack, and that have no fallback. */
export function checkPages(files: Map<string, string>): Finding[] {
  const applications = [...files].filter(([file, text]) => file.endsWith('.html') && text.includes('type="module"'))
  const withoutPolyfills = applications.filter(([, text]) => !/<script defer src="\/browser\.js">.*type="module"/s.test(text))
  const hasPolyfills = (f: Finding) => applications.length > 0 && !withoutPolyfills.length && !f.file.endsWith('worker.js')
  const found = [
    ...withoutPolyfills.map(([file]) => ({ file, feature: 'browser.js', where: 'is not loaded before the modules' })),
    ...checkScripts(new Map([...files].filter(([file]) => file.endsWith('.js')))),
    ...[...files].flatMap(([file, text]) => stylesOf(file, text).flatMap((style) => checkStyle(file, style))),
  ].filter((f) => !(polyfilled.includes(f.feature) && hasPolyfills(f)))
    .filter((f) => !harmless.some((h) => h.feature.test(f.feature) && (h.where?.test(f.where) ?? true)))
  return [...new Map(found.map((f) => [JSON.stringify(f), f])).values()]
}
