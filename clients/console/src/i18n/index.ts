import { createI18n } from 'vue-i18n'
import { en, zh } from './table'

export const i18n = createI18n({
  legacy: false, locale: 'zh-CN', fallbackLocale: 'zh-CN', messages: { 'zh-CN': zh, en }, missingWarn: false, fallbackWarn: false,
})
