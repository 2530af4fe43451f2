<script setup lang="ts">
import { computed, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import StandingOrders from '../groups/StandingOrders.vue'
import { noticeTitle } from '../messages/text'
import { unlessHeld } from '../signoff/held'
import { useSignoffs } from '../signoff/store'
import DateField from '../ui/DateField.vue'
import { ask } from '../ui/ask'
import { useDraft } from '../ui/draft'
import { attempt } from '../ui/fault'
import Modal from '../ui/Modal.vue'
import { fromField, now, toField } from '../ui/time'
import { post } from '../wire/http'
import type { Notice, NoticeInfo } from '../wire/types'
import { updating } from './form'
import { changeable, endOf, warns } from './notice'
import { partnersOffline } from './readers'
import { useWarnings } from './store'
import { minute } from './words'

/** Updates, extends or cancels a warning, or stops the sending. */
const props = defineProps<{ notice: Notice }>()
const warnings = useWarnings()
const signoffs = useSignoffs()
const { t } = useI18n()
const dialog = ref<'extend' | 'cancel'>()
const ends = ref('')
const [note, draft] = useDraft(() => `lifting ${props.notice.id}`, () => '')
const hasEnded = computed(() => !!props.notice.cause)
const HOURS = [1, 3, 6, 12, 24]
const extendedBy = (hours: number): string => toField(Math.max(endOf(props.notice), now.value) + hours * 3600e3)
const body = computed(() => (dialog.value === 'extend' ? { ends: fromField(ends.value) } : { note: note.value }))

/** Extends or cancels the warning. A repeated request is harmless: the server replaces a warning only once. */
async function change(): Promise<void> {
  await attempt(async () => {
    const n = await unlessHeld(post<NoticeInfo>(`/warnings/${props.notice.id}/${dialog.value}`, body.value))
    draft.clear()
    if (n) { warnings.take(n); warnings.chosen = n.id }
    dialog.value = undefined
  })
}
async function stop(): Promise<void> {
  const question = t(warns(props.notice) ? 'warnings.stop_warning' : 'warnings.stop_list', { title: noticeTitle(props.notice) })
  if (await ask(question, t('warnings.stop'), true)) await attempt(() => post(`/notices/${props.notice.id}/stop`))
}
</script>

<template>
  <div class="row">
    <template v-if="changeable(notice)">
      <button data-testid="warning-update" @click="warnings.form = updating(notice, now); warnings.show(notice.id)">{{ $t('warnings.kind.update') }}</button>
      <button v-if="endOf(notice)" data-testid="warning-extend" @click="ends = extendedBy(3); dialog = 'extend'">{{ $t('warnings.extend') }}</button>
      <button class="danger" data-testid="warning-cancel" @click="dialog = 'cancel'">{{ $t('warnings.cancel') }}</button>
    </template>
    <button v-if="!hasEnded" class="plain dim" data-testid="notice-stop" @click="stop">{{ $t('warnings.stop') }}</button>
    <Modal v-if="dialog" :title="`${$t(`warnings.${dialog}`)}：${noticeTitle(notice)}`" @close="dialog = undefined">
      <form id="change" class="form" @submit.prevent="change">
        <template v-if="dialog === 'extend'">
          <p>{{ $t('warnings.until', { at: minute(endOf(notice)) }) }}</p>
          <div class="row">
            <button v-for="h in HOURS" :key="h" type="button" :class="{ on: ends === extendedBy(h) }" @click="ends = extendedBy(h)">
              {{ $t('warnings.more_hours', { n: h }) }}
            </button>
          </div>
          <label class="field"><span>{{ $t('warnings.form.ends') }}</span><DateField v-model="ends" required /></label>
        </template>
        <label v-else class="field"><span>{{ $t('warnings.cancel_note') }}</span><textarea v-model="note" rows="2" maxlength="300"></textarea></label>
        <p>{{ $t('warnings.follows') }}</p>
        <StandingOrders v-if="dialog === 'cancel'" />
        <p v-for="line in partnersOffline()" :key="line" class="bad">{{ line }}</p>
        <p v-if="signoffs.needed.warnings && !notice.audience.named_only" class="warn">{{ $t('signoff.first') }}</p>
      </form>
      <template #actions>
        <button :class="dialog === 'cancel' ? 'danger' : 'primary'" form="change" data-testid="change-send">
          {{ $t(`warnings.${dialog}`) }}
        </button>
      </template>
    </Modal>
  </div>
</template>
