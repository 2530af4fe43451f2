<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { useLink } from '../session/link'
import { awake, awakePossible, keepAwake } from './awake'
import { noticesPossible, useNotices } from './notices'
import { useTelephone } from './telephone'
import { words } from './words'

/** Says that a phone hears nothing while its screen is off, and offers what helps. */
const link = useLink()
const telephone = useTelephone()
const notices = useNotices()
const number = ref('')
watch(() => link.up, (up) => { if (up) void telephone.load() }, { immediate: true })
watch(() => telephone.rings?.number, (n) => { number.value = n ?? '' }, { immediate: true })
/** Says which telephone the site calls while the screen is off (`telephone.rings`), or why there is none. */
const ringHint = computed(() => {
  const [t, w] = [telephone.rings, words.value.screen]
  if (!t) return ''
  if (t.extension) return w.extension
  if (t.number) return w.rings(t.number)
  if (t.may_enter) return w.enter
  return t.outside ? w.ask : w.no_line
})
const notifying = computed(() => notices.state === 'open' || notices.state === 'push')
</script>

<template>
  <section data-testid="screen-off">
    <p class="note">{{ words.screen.off }} <b data-testid="rings">{{ ringHint }}</b></p>
    <form v-if="telephone.rings?.may_enter" class="compose" @submit.prevent="telephone.enter(number)">
      <input
        v-model="number" type="tel" autocomplete="tel" maxlength="24" data-testid="mobile" :placeholder="words.screen.mobile" :aria-label="words.screen.mobile"
      />
      <button class="primary" data-testid="mobile-save" :disabled="number === telephone.rings.number">{{ words.screen.save }}</button>
    </form>
    <p v-if="telephone.fault" class="bad" role="alert">{{ telephone.fault === 'bad_mobile' ? words.screen.bad_mobile : words.screen.not_saved }}</p>
    <label v-if="awakePossible()">
      <input type="checkbox" :checked="awake" data-testid="awake" @change="keepAwake(!awake)" />
      <span>{{ words.screen.awake }}<small>{{ words.screen.awake_hint }}</small></span>
    </label>
    <label v-if="noticesPossible()">
      <input
        type="checkbox" :checked="notifying" data-testid="notices" :data-state="notices.state" @click.prevent="notifying ? notices.turnOff() : notices.turnOn()"
      />
      <span>{{ words.screen.notices }}<small>{{ words.screen.notice[notices.state] }}</small></span>
    </label>
  </section>
</template>
