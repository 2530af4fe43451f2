import { expect, it, vi } from 'vitest'
import { nextTick } from 'vue'
import { focusSafely, followCommands, giveFocus, keepFocus, offerFocus } from '../../src/ui/focus'
import { at } from './page'

const page = () => {
  document.body.innerHTML = '<main tabindex="-1"><article data-testid="card"><button data-testid="answer">接听</button><button class="danger" data-testid="hang">挂断</button></article></main>'
}

it('moves the focus to the card when its button disappears, and to the page when the card does', async () => {
  page()
  const stop = keepFocus(document.body)
  at('answer').focus()
  at('answer').remove()
  await nextTick()
  expect(document.activeElement).toBe(at('card'))
  at('card').remove()
  await nextTick()
  expect(document.activeElement?.tagName).toBe('MAIN')
  stop()
})
it('never focuses a button that ends something', () => {
  page()
  focusSafely(at('hang'))
  expect(document.activeElement).toBe(at('card'))
  focusSafely(at('answer'))
  expect(document.activeElement).toBe(at('answer'))
})
it('gives the focus that was asked for however late, unless the user has typed since', () => {
  page()
  const stop = followCommands()
  at('card').click()
  const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 60e3)
  offerFocus(at('answer'))
  expect(document.activeElement).not.toBe(at('answer'))
  giveFocus(at('answer'))
  expect(document.activeElement).toBe(at('answer'))
  at('answer').dispatchEvent(new Event('input'))
  giveFocus(at('hang'))
  expect(document.activeElement).toBe(at('answer'))
  clock.mockRestore()
  stop()
})
