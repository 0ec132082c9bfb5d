package io.raftify.samplekotlin.types

import io.raftify.replication.types.kotlin.KotlinSchema
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Test
import org.springframework.core.ResolvableType

class LinkedModelTests {
    @Test
    fun `the schema of 50 linked classes lists each class once`() {
        val roots = listOf(KotlinSchema.Root("root", ResolvableType.forClass(E0::class.java), null))
        for (ofState in listOf(true, false)) {
            val schema = KotlinSchema(roots, ofState)

            assertThat(schema.text().split(";").filter { it.endsWith("=?") }).hasSize(50)
            assertThat(schema.text()).hasSizeLessThan(4_000)
            assertThat(schema.changesSince(schema.text() + ";")).isEmpty()
        }
    }

    class E0(var next: E1?, var back: E49?, val far: List<E25?>)
    class E1(var next: E2?, var back: E0?, val far: List<E26?>)
    class E2(var next: E3?, var back: E1?, val far: List<E27?>)
    class E3(var next: E4?, var back: E2?, val far: List<E28?>)
    class E4(var next: E5?, var back: E3?, val far: List<E29?>)
    class E5(var next: E6?, var back: E4?, val far: List<E30?>)
    class E6(var next: E7?, var back: E5?, val far: List<E31?>)
    class E7(var next: E8?, var back: E6?, val far: List<E32?>)
    class E8(var next: E9?, var back: E7?, val far: List<E33?>)
    class E9(var next: E10?, var back: E8?, val far: List<E34?>)
    class E10(var next: E11?, var back: E9?, val far: List<E35?>)
    class E11(var next: E12?, var back: E10?, val far: List<E36?>)
    class E12(var next: E13?, var back: E11?, val far: List<E37?>)
    class E13(var next: E14?, var back: E12?, val far: List<E38?>)
    class E14(var next: E15?, var back: E13?, val far: List<E39?>)
    class E15(var next: E16?, var back: E14?, val far: List<E40?>)
    class E16(var next: E17?, var back: E15?, val far: List<E41?>)
    class E17(var next: E18?, var back: E16?, val far: List<E42?>)
    class E18(var next: E19?, var back: E17?, val far: List<E43?>)
    class E19(var next: E20?, var back: E18?, val far: List<E44?>)
    class E20(var next: E21?, var back: E19?, val far: List<E45?>)
    class E21(var next: E22?, var back: E20?, val far: List<E46?>)
    class E22(var next: E23?, var back: E21?, val far: List<E47?>)
    class E23(var next: E24?, var back: E22?, val far: List<E48?>)
    class E24(var next: E25?, var back: E23?, val far: List<E49?>)
    class E25(var next: E26?, var back: E24?, val far: List<E0?>)
    class E26(var next: E27?, var back: E25?, val far: List<E1?>)
    class E27(var next: E28?, var back: E26?, val far: List<E2?>)
    class E28(var next: E29?, var back: E27?, val far: List<E3?>)
    class E29(var next: E30?, var back: E28?, val far: List<E4?>)
    class E30(var next: E31?, var back: E29?, val far: List<E5?>)
    class E31(var next: E32?, var back: E30?, val far: List<E6?>)
    class E32(var next: E33?, var back: E31?, val far: List<E7?>)
    class E33(var next: E34?, var back: E32?, val far: List<E8?>)
    class E34(var next: E35?, var back: E33?, val far: List<E9?>)
    class E35(var next: E36?, var back: E34?, val far: List<E10?>)
    class E36(var next: E37?, var back: E35?, val far: List<E11?>)
    class E37(var next: E38?, var back: E36?, val far: List<E12?>)
    class E38(var next: E39?, var back: E37?, val far: List<E13?>)
    class E39(var next: E40?, var back: E38?, val far: List<E14?>)
    class E40(var next: E41?, var back: E39?, val far: List<E15?>)
    class E41(var next: E42?, var back: E40?, val far: List<E16?>)
    class E42(var next: E43?, var back: E41?, val far: List<E17?>)
    class E43(var next: E44?, var back: E42?, val far: List<E18?>)
    class E44(var next: E45?, var back: E43?, val far: List<E19?>)
    class E45(var next: E46?, var back: E44?, val far: List<E20?>)
    class E46(var next: E47?, var back: E45?, val far: List<E21?>)
    class E47(var next: E48?, var back: E46?, val far: List<E22?>)
    class E48(var next: E49?, var back: E47?, val far: List<E23?>)
    class E49(var next: E0?, var back: E48?, val far: List<E24?>)
}
