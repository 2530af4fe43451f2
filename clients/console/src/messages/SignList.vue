<script setup lang="ts">
import { computed, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useDeliveries } from '../delivery/store'
import { useRecord } from '../record/store'
import type { Message } from '../wire/types'
import { asked, notSigned } from './signing'
import { useMessages } from './store'

/** Lists who hasn't signed for a message, and can remind them. */
const props = defineProps<{ message: Message; open: boolean }>()
/** The server's limit of recipients. */
const MAX_RECIPIENTS = 64
const { t } = useI18n()
const record = useRecord()
const messages = useMessages()
const deliveries = useDeliveries()
const groups = computed(() => props.message.to.filter((n) => record.groups.has(n)))
watch(() => [groups.value.join(), record.loaded], () => { for (const g of groups.value) void record.needMembers(g) }, { immediate: true })
const all = computed(() => asked(props.message))
const missing = computed(() => notSigned(props.message))
function remind() {
  const text = t('messages.urge_text', { text: props.message.text.slice(0, 200) || t('messages.files') })
  const reportByToast = true
  for (let i = 0; i < missing.value.length; i += MAX_RECIPIENTS) {
    const to = missing.value.slice(i, i + MAX_RECIPIENTS)
    messages.send({ to, text, attachments: [], precedence: 'immediate', lifetime: 0, sign: false }, reportByToast)
  }
}
</script>

<template>
  <div v-if="all.length" class="signs" data-testid="sign-list">
    <b :class="deliveries.summaries.get(message.id)?.done ? 'good' : 'warn'">
      {{ $t('messages.signed_of', { n: all.length - missing.length, all: all.length }) }}
    </b>
    <button v-if="missing.length" class="small" data-testid="sign-urge" @click="remind">{{ $t('messages.urge', { n: missing.length }) }}</button>
    <p v-if="open && missing.length" data-testid="sign-missing">{{ $t('messages.not_signed', { names: missing.map(record.nameOf).join('、') }) }}</p>
  </div>
</template>

<style scoped>.signs { display: flex; flex-wrap: wrap; gap: .2rem .6rem; align-items: center; } p { width: 100%; margin: 0; }</style>
