<script setup lang="ts">
import { computed } from 'vue'
import { useI18n } from 'vue-i18n'
import { useDeliveries } from '../delivery/store'
import { useRecord } from '../record/store'
import type { Message } from '../wire/types'
import { useMessages } from './store'

/** Names those who haven't confirmed a message, and can remind them. The delivery above it has the figures. */
const props = defineProps<{ message: Message; open: boolean }>()
/** The server's limit of recipients. */
const MAX_RECIPIENTS = 64
const { t } = useI18n()
const [record, messages, deliveries] = [useRecord(), useMessages(), useDeliveries()]
const missing = computed(() => deliveries.summaries.get(props.message.id)?.unconfirmed ?? [])
/** The server reminds an order's people itself. A copy of its text could arrive after the call-off. */
const mayRemind = computed(() => !props.message.order && !props.message.expired)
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
  <div v-if="missing.length" class="signs" data-testid="sign-list">
    <button v-if="mayRemind" class="small" data-testid="sign-urge" @click="remind">
      {{ $t('messages.urge', { n: missing.length }) }}
    </button>
    <p v-if="open" data-testid="sign-missing">
      {{ $t('messages.not_signed', { names: missing.map(record.nameOf).join('、') }) }}
    </p>
  </div>
</template>

<style scoped>.signs { display: flex; flex-wrap: wrap; gap: .2rem .6rem; align-items: center; } p { width: 100%; margin: 0; }</style>
