import { createPinia, setActivePinia } from 'pinia'
import { afterEach, expect, it, vi } from 'vitest'
import { useVoice } from '../../src/voice/store'

afterEach(() => { vi.unstubAllGlobals() })

it("asks only once for a microphone that is listed but can't be found", async () => {
  setActivePinia(createPinia())
  const getUserMedia = vi.fn().mockRejectedValueOnce(new DOMException('', 'NotFoundError'))
  const enumerateDevices = async () => [{ kind: 'audioinput', deviceId: 'headset' }]
  vi.stubGlobal('isSecureContext', true)
  vi.stubGlobal('navigator', { mediaDevices: { getUserMedia, enumerateDevices } })
  await useVoice().openMic()
  expect(getUserMedia).toHaveBeenCalledOnce()
  expect(useVoice().mic).toBe('missing')
})
