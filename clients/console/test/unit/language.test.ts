import { createPinia, setActivePinia } from 'pinia'
import { afterEach, describe, expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import EnrolView from '../../src/phone/EnrolView.vue'
import { storedSettings } from '../../src/ui/settings'
import { at, show } from './page'

afterEach(() => { vi.unstubAllGlobals(); localStorage.clear() })

describe('the language', () => {
  it('is Chinese in the other tests', () => { expect(storedSettings().locale).toBe('zh-CN') })
  it.each([
    [['en-GB'], 'en'], [['fr', 'en'], 'en'], [['zh-TW', 'en'], 'zh-CN'], [['en-US', 'zh-CN'], 'zh-CN'],
    [['ja'], 'en'], [['de-DE', 'de'], 'en'], [['ja', 'zh'], 'zh-CN'], [[], 'zh-CN'], [undefined, 'zh-CN'],
  ])('of a browser that asks for %j is %s', (languages, locale) => {
    vi.stubGlobal('navigator', { languages })
    expect(storedSettings().locale).toBe(locale)
  })
  it.each([['en', 'zh-CN'], ['zh-CN', 'en']])('of a browser in %s gives way to a stored %s', (language, locale) => {
    vi.stubGlobal('navigator', { languages: [language] })
    localStorage.setItem('guantong.settings', JSON.stringify({ locale }))
    expect(storedSettings().locale).toBe(locale)
  })
})

it('lets a phone change its language before it is enrolled', async () => {
  setActivePinia(createPinia())
  const hide = show(EnrolView)
  expect([document.querySelector('h1')!.textContent, at('language').textContent.trim()]).toEqual(['登记这部手机', 'English'])
  at('language').click()
  await nextTick()
  expect(document.querySelector('h1')!.textContent).toBe('Enrol this phone')
  expect(at('language').textContent.trim()).toBe('中文')
  hide()
})
